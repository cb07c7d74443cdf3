package io.cairn.server.etcd.auth;

import io.cairn.common.concurrent.Clock;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AuthView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Issues and verifies the tokens that clients get at login and send with each call. Thread-safe. */
public sealed interface Tokens permits SimpleTokens, JwtTokens {
    /**
     * Returns the implementation that {@code --auth-token} selects.
     *
     * @throws IOException with a one-line message for the operator, when the keys cannot be used
     */
    static Tokens of(Authentication settings) throws IOException {
        return settings.jwt() == null
                ? new SimpleTokens(settings.tokenLifetime(), Clock.SYSTEM)
                : new JwtTokens(settings.jwt(), Clock.SYSTEM);
    }

    /** Throws the client-facing error if this peer only verifies tokens, and accepts no passwords. */
    default void requireLogins() {}

    /**
     * Issues a token for a user whose password was checked.
     *
     * @param authRevision the auth revision of the state that the key and the password were read from
     */
    String issue(TokenKey key, String user, PasswordHash password, long authRevision);

    /**
     * Returns the token's owner, or null if the token is invalid.
     *
     * @param key the current token key
     * @param auth the current users
     */
    @Nullable
    Principal identify(String token, TokenKey key, AuthView auth);
}
