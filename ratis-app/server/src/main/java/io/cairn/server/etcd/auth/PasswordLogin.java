package io.cairn.server.etcd.auth;

import io.cairn.server.budget.Requester;
import io.cairn.server.contract.Reads;
import io.cairn.server.etcd.EtcdError;
import io.cairn.server.etcd.Replies;
import io.cairn.statemachine.PasswordHash;
import io.cairn.statemachine.TokenKey;
import io.cairn.statemachine.store.View;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Exchanges passwords for tokens. Thread-safe; never blocks. */
final class PasswordLogin {
    private static final Status NO_PASSWORD_USER =
            Status.UNKNOWN.withDescription("auth: authentication failed, password was given for no password user");

    private final Reads reads;
    private final Replies replies;
    private final Passwords passwords;
    private final Tokens tokens;

    PasswordLogin(Reads reads, Replies replies, Passwords passwords, Tokens tokens) {
        this.reads = reads;
        this.replies = replies;
        this.passwords = passwords;
        this.tokens = tokens;
    }

    /** @param revision the store's revision */
    record Granted(String token, long revision) {}

    /** @param password null if there is no such user */
    private record Known(TokenKey key, @Nullable PasswordHash password, long authRevision, long revision) {}

    /** Fails with the client-facing error. Sees every earlier password change, made through any peer. */
    CompletableFuture<Granted> authenticate(Requester requester, String user, String password) {
        return replies.found(reads, view -> look(view, user))
                .thenCompose(known -> passwords
                        .matches(requester, user, password, known.password())
                        .thenApply(matches -> {
                            if (!matches || known.password() == null) {
                                throw EtcdError.AUTH_FAILED.exception();
                            }
                            return new Granted(
                                    tokens.issue(known.key(), user, known.password(), known.authRevision()),
                                    known.revision());
                        }));
    }

    /** Whether a login failed because of the credentials rather than the state of the cluster. */
    static boolean isRefusal(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof StatusRuntimeException status
                && (status.getStatus().equals(NO_PASSWORD_USER)
                        || status.getStatus().equals(EtcdError.AUTH_FAILED.status()));
    }

    private static Known look(View view, String user) {
        TokenKey key = view.auth().tokenKey();
        if (key == null) {
            throw EtcdError.AUTH_NOT_ENABLED.exception();
        }
        if (view.auth().isWithoutPassword(user)) {
            throw NO_PASSWORD_USER.asRuntimeException();
        }
        return new Known(key, view.auth().passwordOf(user), view.auth().revision(), view.revision());
    }
}
