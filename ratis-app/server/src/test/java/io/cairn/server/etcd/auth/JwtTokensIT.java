package io.cairn.server.etcd.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.server.rpc.FakeUsers;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class JwtTokensIT {
    private static final TokenKey KEY = new TokenKey(Bytes.utf8("not used"));
    private static final PasswordHash HASH = new PasswordHash(Bytes.utf8("$2a$10$the-hash-of-eve"));
    private static final Principal EVE = new Principal("eve", HASH.id());

    @TempDir
    Path directory;

    private Path secret;
    private final SimulatedTime time = new SimulatedTime();
    private long revision = 7;

    private record KeyFiles(Path signing, Path verifying) {}

    @BeforeEach
    void makeSecret() throws IOException {
        secret = Files.writeString(directory.resolve("secret"), "s".repeat(64));
    }

    @ParameterizedTest
    @CsvSource({"RS256,RSA,2048", "PS384,RSA,2048", "ES256,EC,256", "ES512,EC,521", "EdDSA,Ed25519,255"})
    void shouldBeValidOnAnyPeerWithOneOfItsKeys(String method, String algorithm, int bits) throws Exception {
        KeyFiles keys = keys(algorithm, bits);
        String token = issue(peer(method, keys.signing(), keys.verifying()));
        assertEquals(EVE, identify(peer(method, keys.signing(), null), token));
        assertEquals(EVE, identify(peer(method, null, keys.verifying()), token));
        assertNull(identify(peer(method, null, keys(algorithm, bits).verifying()), token));
    }

    @Test
    void shouldExpireRegardlessOfUse() throws Exception {
        Tokens tokens = peer("HS256", secret, null);
        String token = issue(tokens);
        time.advance(Duration.ofSeconds(299));
        assertEquals(EVE, identify(tokens, token));
        time.advance(Duration.ofSeconds(1));
        assertNull(identify(tokens, token));
    }

    @Test
    void shouldBecomeInvalidWhenUsersChange() throws Exception {
        Tokens tokens = peer("HS256", secret, null);
        String token = issue(tokens);
        revision = 6;
        assertEquals(EVE, identify(tokens, token), "on a peer that is behind");
        revision = 8;
        assertNull(identify(tokens, token));
    }

    @Test
    void shouldCheckTokensThatOthersHaveSigned() throws Exception {
        Tokens tokens = peer("HS256", secret, null);
        assertEquals(EVE, identify(tokens, signed("HS256", "'username':'eve','revision':7,'aud':'etcd'")));
        for (String token : List.of(
                "",
                "a.b.c",
                signed("HS512", "'username':'eve','revision':7"),
                signed("HS256", "'username':'bob','revision':7"),
                signed("HS256", "'username':'eve','revision':7,'nbf':2000000000"),
                signed("HS256", "'username':'eve','revision':7,'x':'" + "x".repeat(JwtTokens.TOKEN_MAX_CHARS) + "'"))) {
            assertNull(identify(tokens, token), token);
        }
    }

    @Test
    void shouldIssueNoneWithoutThePrivateKey() throws Exception {
        Tokens tokens = peer("ES256", null, keys("EC", 256).verifying());
        assertEquals(
                "UNKNOWN auth: token signing attempted with verify-only key", TestServer.error(() -> issue(tokens)));
    }

    @Test
    void shouldRejectUnusableKeysAtStartup() throws Exception {
        Path key = keys("EC", 256).signing();
        assertRejected("keys don't match", "ES256", key, keys("EC", 256).verifying());
        assertRejected("not valid for RSA", "RS256", key, null);
        assertRejected("P-384", "ES384", key, null);
        assertRejected("is missing", "ES256", directory.resolve("absent"), null);
        assertRejected("256 bits", "HS256", Files.writeString(secret, "short"), null);
    }

    private void assertRejected(String why, String method, Path signing, @Nullable Path verifying) {
        String message = assertThrows(IOException.class, () -> peer(method, signing, verifying))
                .getMessage();
        assertTrue(message.contains(why), message);
    }

    private Tokens peer(String method, @Nullable Path signing, @Nullable Path verifying) throws IOException {
        return new JwtTokens(new JwtOptions(method, signing, verifying, Duration.ofMinutes(5)), time);
    }

    private String issue(Tokens by) {
        return by.issue(KEY, "eve", HASH, revision);
    }

    private @Nullable Principal identify(Tokens by, String token) {
        return by.identify(token, KEY, new FakeUsers(Map.of("eve", HASH), revision));
    }

    private String signed(String method, String claims) throws Exception {
        JsonWebSignature token = new JsonWebSignature();
        token.setAlgorithmHeaderValue(method);
        token.setPayload("{" + claims.replace('\'', '"') + "}");
        token.setKey(new HmacKey(Files.readAllBytes(secret)));
        return token.getCompactSerialization();
    }

    private KeyFiles keys(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        return new KeyFiles(pem("PRIVATE KEY", pair.getPrivate()), pem("PUBLIC KEY", pair.getPublic()));
    }

    private Path pem(String kind, Key key) throws IOException {
        String content = Base64.getMimeEncoder().encodeToString(key.getEncoded());
        return Files.writeString(
                Files.createTempFile(directory, "", ".pem"),
                "-----BEGIN %s-----%n%s%n-----END %1$s-----%n".formatted(kind, content));
    }
}
