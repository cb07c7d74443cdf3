package io.cairn.server.etcd.auth;

import io.cairn.api.error.ApiError;
import io.cairn.consensus.Requester;
import io.cairn.consensus.TooStaleException;
import io.cairn.server.rpc.BackupRole;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.TokenKey;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Exchanges passwords for tokens. Thread-safe; never blocks. */
record PasswordLogin(ServiceContext context, Passwords passwords, Tokens tokens, UnconfirmedTokens unconfirmed) {
    private static final Status NO_PASSWORD_USER =
            Status.UNKNOWN.withDescription("auth: authentication failed, password was given for no password user");

    /**
     * The error for credentials that were checked against local state only. Unlike etcd's rejection, it is retriable,
     * because the password may be newer than this peer's state. Clients then try another peer.
     */
    private static final Status UNCONFIRMED_REJECTION = Status.UNAVAILABLE.withDescription(
            "cairn: no leader, and the user ID or password is invalid in this peer's last state");

    /** @param revision the store's revision */
    record Granted(String token, long revision) {}

    /** See {@link Tokens#issue}. */
    private interface Issuer {
        String issue(TokenKey key, String user, PasswordHash password, long authRevision);
    }

    /** @param password null if there is no such user */
    private record Credentials(TokenKey key, @Nullable PasswordHash password, long authRevision, long revision) {}

    /**
     * Checks the password and issues a token, or fails with the client-facing error. The check sees every earlier
     * password change, made through any peer. As an exception, a peer that has no leader or whose state machine has
     * stalled uses its local state, so that operators can diagnose an outage. The password may have been changed since,
     * so such a peer issues one of the {@link UnconfirmedTokens}, which give no access to data.
     */
    CompletableFuture<Granted> authenticate(Requester requester, String user, String password) {
        Function<View, Credentials> query = view -> credentials(view, user);
        if (context.reads().isStalled()) {
            return checkLocally(query, requester, user, password);
        }
        if (context.peer().leaderId() != 0) {
            return check(
                    context.replies().query(context.reads().linearizable(), query),
                    tokens::issue,
                    requester,
                    user,
                    password);
        }
        // This waits briefly for the read barrier, in case the leader is missing only because of an election.
        return check(
                        context.replies().query(context.reads().fresh(Duration.ZERO), query),
                        tokens::issue,
                        requester,
                        user,
                        password)
                .exceptionallyCompose(failure -> cause(failure) instanceof TooStaleException
                        ? checkLocally(query, requester, user, password)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Granted> checkLocally(
            Function<View, Credentials> query, Requester requester, String user, String password) {
        return check(
                        context.replies()
                                .query(
                                        CompletableFuture.completedFuture(
                                                context.reads().local()),
                                        query),
                        this::issueUnconfirmed,
                        requester,
                        user,
                        password)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isRejection(failure) ? UNCONFIRMED_REJECTION.asRuntimeException() : failure));
    }

    private String issueUnconfirmed(TokenKey key, String user, PasswordHash password, long authRevision) {
        tokens.requireLogins();
        return unconfirmed.issue(key, user, password, authRevision);
    }

    private CompletableFuture<Granted> check(
            CompletableFuture<Credentials> found, Issuer issuer, Requester requester, String user, String password) {
        return found.thenCompose(known -> passwords
                .matches(requester, user, password, known.password())
                .thenApply(matches -> {
                    if (!matches || known.password() == null) {
                        throw ApiError.AUTH_FAILED.exception();
                    }
                    return new Granted(
                            issuer.issue(known.key(), user, known.password(), known.authRevision()), known.revision());
                }));
    }

    /** Returns whether a login failed because of the credentials rather than the state of the cluster. */
    static boolean isRejection(@Nullable Throwable failure) {
        return cause(failure) instanceof StatusRuntimeException status
                && List.of(NO_PASSWORD_USER, UNCONFIRMED_REJECTION, ApiError.AUTH_FAILED.status())
                        .contains(status.getStatus());
    }

    private static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    private Credentials credentials(View view, String user) {
        TokenKey key = view.auth().tokenKey();
        if (key == null) {
            throw ApiError.AUTH_NOT_ENABLED.exception();
        }
        if (view.auth().isWithoutPassword(user)) {
            throw NO_PASSWORD_USER.asRuntimeException();
        }
        return new Credentials(
                BackupRole.signingKey(key, view, context.peer()),
                view.auth().passwordOf(user),
                view.auth().revision(),
                view.revision());
    }
}
