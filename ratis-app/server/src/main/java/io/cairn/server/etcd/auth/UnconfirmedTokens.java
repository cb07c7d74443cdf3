package io.cairn.server.etcd.auth;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AuthView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The tokens for passwords that were checked only against a peer's own state, and may have been changed since. They are
 * signed with a key of their own, so that neither a peer nor an application that verifies JWTs can take one for an
 * ordinary token. Thread-safe.
 */
public final class UnconfirmedTokens {
    private static final String PREFIX = "unconfirmed:";

    /** Long enough for a diagnosis, after which a client logs in again. */
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private final SimpleTokens signer = new SimpleTokens(LIFETIME, Clock.SYSTEM);

    /** Returns whether the token claims to be of this kind. */
    public static boolean isOne(@Nullable String token) {
        return token != null && token.startsWith(PREFIX);
    }

    String issue(TokenKey key, String user, PasswordHash password, long authRevision) {
        return PREFIX + signer.issue(derived(key), user, password, authRevision);
    }

    /** Like {@link Tokens#identify}, for a token of {@linkplain #isOne this kind}. */
    public @Nullable Principal identify(String token, TokenKey key, AuthView auth) {
        return signer.identify(token.substring(PREFIX.length()), derived(key), auth);
    }

    private static TokenKey derived(TokenKey key) {
        byte[] purpose = PREFIX.getBytes(StandardCharsets.UTF_8);
        byte[] secret = key.bytes().unsafeArray();
        return new TokenKey(Bytes.unsafeWrap(ByteBuffer.allocate(purpose.length + secret.length)
                .put(purpose)
                .put(secret)
                .array()));
    }
}
