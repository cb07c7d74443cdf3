package io.cairn.server.rpc;

import io.cairn.api.error.ApiError;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Tenant;
import io.grpc.Context;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The identity behind a call. Handlers capture it before switching threads, propose through it, and check its
 * permissions before reading keys.
 *
 * @param principal null if anonymous or if authentication is off
 * @param unknownToken whether the call carries an invalid or expired token
 * @param tokenExpired whether a token that was valid when the call began is no longer valid in a later view
 * @param tenant the tenant whose shares the call counts against
 * @param address the client's address; null for a call from this process
 * @param requester the client that the call is queued under for fair scheduling, and whether the call was cancelled
 */
public record Caller(
        @Nullable Principal principal,
        boolean unknownToken,
        Predicate<View> tokenExpired,
        Tenant tenant,
        @Nullable InetSocketAddress address,
        Requester requester) {
    public static final Caller ANONYMOUS = new Caller(null, false, view -> false, Tenant.ADMIN, null, Requester.LOCAL);

    private static final Context.Key<Caller> OF_CALL = Context.keyWithDefault("caller", ANONYMOUS);

    /** Returns the caller of the call being handled on this thread. */
    public static Caller ofCall() {
        return OF_CALL.get();
    }

    public ClientId client() {
        return requester.client();
    }

    /**
     * Returns the same caller without cancellation, for work that must continue after its call was cancelled, such as
     * releasing a lock.
     */
    public Caller detached() {
        return new Caller(principal, unknownToken, tokenExpired, tenant, address, Requester.of(client()));
    }

    /** Returns the name of the user, or an empty string if there is none. */
    public String user() {
        return principal == null ? "" : principal.user();
    }

    public boolean isUser(String name) {
        return principal != null && principal.user().equals(name);
    }

    public boolean hasRole(View view, String role) {
        return principal != null && view.auth().hasRole(principal.user(), role);
    }

    /** Returns a context that exposes this caller to handlers. */
    public Context context() {
        return Context.current().withValue(OF_CALL, this);
    }

    /**
     * Proposes a command as this caller. Permissions are checked when the command is applied. The command is dropped if
     * the call ends before the command is sent.
     */
    public CompletableFuture<Outcome> propose(Proposals proposals, Command command) {
        if (unknownToken) {
            return CompletableFuture.failedFuture(ApiError.INVALID_TOKEN.exception());
        }
        return proposals.propose(Envelope.of(command).with(principal), requester);
    }

    /** Throws the client-facing error if the caller lacks the permission in the view it is about to read. */
    public void check(View view, RequiredPermission permission) {
        ApiError error = denial(view, permission);
        if (error != null) {
            throw error.exception();
        }
    }

    /**
     * Throws if the token has expired since the call began. If using the token extends its lifetime, this check extends
     * it too.
     */
    public void checkToken(View view) {
        if (tokenExpired.test(view)) {
            throw ApiError.INVALID_TOKEN.exception();
        }
    }

    /** Returns null if the caller has the permission. */
    public @Nullable ApiError denial(View view, RequiredPermission permission) {
        if (unknownToken) {
            return ApiError.INVALID_TOKEN;
        }
        Outcome.Reason reason = view.denial(principal, permission);
        return reason == null ? null : ApiErrors.of(reason);
    }
}
