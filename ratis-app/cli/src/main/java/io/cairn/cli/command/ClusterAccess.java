package io.cairn.cli.command;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.api.channel.Tls;
import io.cairn.cli.text.PasswordPrompt;
import io.cairn.client.CairnClient;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings for connecting to a cluster. All commands connect through this class, except for {@code bench}, which
 * opens its own channels.
 *
 * @param user name or name:password; null for no authentication
 * @param password the password; null to take it from {@code user} or prompt for it
 * @param authorities CA file; empty for none
 * @param certificate client certificate file; empty for none
 * @param key private key file; empty if and only if {@code certificate} is empty
 * @param insecureSkipVerify whether to use TLS without verifying the server
 */
public record ClusterAccess(
        List<String> endpoints,
        @Nullable String user,
        @Nullable String password,
        String authorities,
        String certificate,
        String key,
        boolean insecureSkipVerify) {
    public ClusterAccess {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw badArguments("--cert and --key must be given together");
        }
    }

    CairnClient connect(Duration commandTimeout, Duration dialTimeout) {
        // Do not use a session to deduplicate writes. Opening one for each CLI invocation would double the number of
        // Raft log entries, and evict the sessions of applications.
        return connect(commandTimeout, dialTimeout, false);
    }

    CairnClient connect(Duration commandTimeout, Duration dialTimeout, boolean exactlyOnce) {
        try {
            CairnClient.Builder builder = CairnClient.builder(endpoints)
                    .exactlyOnce(exactlyOnce)
                    .requestTimeout(commandTimeout)
                    .connectTimeout(dialTimeout);
            UserPassword credentials = credentials();
            if (credentials != null) {
                builder.user(credentials.user(), credentials.password());
            }
            secure(builder);
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw badArguments(e);
        }
    }

    /** Returns the login credentials, or null if no user is given. May prompt for the password. */
    public @Nullable UserPassword credentials() {
        return UserPassword.of(user, password);
    }

    private void secure(CairnClient.Builder builder) {
        if (!authorities.isEmpty()) {
            builder.trust(Path.of(authorities));
        }
        if (!certificate.isEmpty()) {
            builder.certificate(Path.of(certificate), Path.of(key));
        }
        if (insecureSkipVerify) {
            builder.insecureSkipVerify();
        }
    }

    /** Returns the TLS context for channels that are opened without {@link CairnClient}, or null for plaintext. */
    public @Nullable SslContext tls() {
        if (authorities.isEmpty() && certificate.isEmpty() && !insecureSkipVerify) {
            return null;
        }
        try {
            return new Tls(file(authorities), file(certificate), file(key), insecureSkipVerify).context();
        } catch (IllegalArgumentException e) {
            throw badArguments("TLS cannot be set up: " + e.getMessage());
        }
    }

    private static @Nullable Path file(String name) {
        return name.isEmpty() ? null : Path.of(name);
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return String.join(",", endpoints);
    }

    /** Login credentials. */
    public record UserPassword(String user, String password) {
        /**
         * Parses the credentials as etcdctl does. If the password is given separately, the user name is not split at a
         * colon. If no password is given, prompts for it on the terminal.
         *
         * @param user name or name:password; null or empty for no authentication
         */
        static @Nullable UserPassword of(@Nullable String user, @Nullable String password) {
            if (user == null || user.isEmpty()) {
                if (password != null) {
                    throw badArguments("--password needs --user");
                }
                return null;
            }
            if (password != null) {
                return new UserPassword(user, password);
            }
            int colon = user.indexOf(':');
            return colon < 0
                    ? new UserPassword(user, prompt())
                    : new UserPassword(user.substring(0, colon), user.substring(colon + 1));
        }

        private static String prompt() {
            return PasswordPrompt.read("Password: ")
                    .orElseThrow(
                            () -> badArguments(
                                    "no password, and no terminal to ask on: set CAIRN_USER=name:password, or give --password"));
        }

        /** Omits the password. */
        @Override
        public String toString() {
            return user;
        }
    }
}
