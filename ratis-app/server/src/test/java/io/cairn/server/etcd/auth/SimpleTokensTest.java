package io.cairn.server.etcd.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.server.rpc.FakeUsers;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SimpleTokensTest {
    private static final Duration LIFETIME = Duration.ofSeconds(300);
    private static final TokenKey KEY = new TokenKey(Bytes.utf8("a key of some length"));
    private static final PasswordHash HASH = new PasswordHash(Bytes.utf8("$2a$10$the-hash-of-eve"));

    private final Map<String, PasswordHash> users = new HashMap<>(Map.of("eve", HASH, "bob", HASH));
    private final SimulatedTime time = new SimulatedTime();
    private final SimpleTokens tokens = peer();

    /** Peers share only the clock, the users and the key. */
    private SimpleTokens peer() {
        return new SimpleTokens(LIFETIME, time);
    }

    private @Nullable Principal identify(SimpleTokens by, String token) {
        return by.identify(token, KEY, new FakeUsers(users, 1));
    }

    @Test
    void shouldBeValidOnEveryPeerAndAfterARestart() {
        String token = tokens.issue(KEY, "eve", HASH, 1);
        Principal eve = new Principal("eve", HASH.id());
        assertEquals(eve, identify(tokens, token));
        assertEquals(eve, identify(peer(), token));
    }

    @Test
    void shouldExpireAfterTheIdleTimeout() {
        String token = tokens.issue(KEY, "eve", HASH, 1);
        for (int i = 0; i < 10; i++) {
            assertNotNull(identify(tokens, token), "use " + i);
            time.advance(Duration.ofSeconds(299));
        }
        time.advance(Duration.ofSeconds(2));
        assertNull(identify(tokens, token));
        assertNull(identify(peer(), token), "a peer that never saw it goes by the time it was made");
    }

    @Test
    void shouldTolerateClockSkew() {
        SimulatedTime ahead = new SimulatedTime();
        SimpleTokens issuer = new SimpleTokens(LIFETIME, ahead);
        ahead.advance(Duration.ofSeconds(200));
        assertNotNull(identify(peer(), issuer.issue(KEY, "eve", HASH, 1)));
        ahead.advance(Duration.ofSeconds(200));
        assertNull(identify(peer(), issuer.issue(KEY, "eve", HASH, 1)));
    }

    @Test
    void shouldBecomeInvalidWhenPasswordUserOrKeyChanges() {
        String token = tokens.issue(KEY, "eve", HASH, 1);
        assertNotNull(identify(tokens, token));
        assertNull(tokens.identify(token, new TokenKey(Bytes.utf8("another")), new FakeUsers(users, 1)));
        users.put("eve", new PasswordHash(Bytes.utf8("$2a$10$another-hash-of-eve")));
        assertNull(identify(peer(), token));
        users.put("eve", PasswordHash.NONE);
        assertNull(identify(peer(), token));
        users.remove("eve");
        assertNull(identify(peer(), token));
    }

    @Test
    void shouldRejectForgedTokens() {
        String token = tokens.issue(KEY, "eve", HASH, 1);
        String signature = token.substring(token.indexOf('.'));
        String bobs = tokens.issue(KEY, "bob", HASH, 1);
        for (String forged : List.of(
                "",
                ".",
                "..",
                "eve",
                "not base 64.\u00e4",
                token.substring(1),
                token.substring(0, token.length() - 4),
                token + token,
                signature,
                bobs.substring(0, bobs.indexOf('.')) + signature)) {
            assertNull(identify(peer(), forged), forged);
        }
        assertNull(identify(peer(), tokens.issue(new TokenKey(Bytes.utf8("guessed")), "eve", HASH, 1)));
    }
}
