package io.cairn.server.port;

import io.cairn.api.error.ApiError;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.server.etcd.auth.Tokens;
import io.cairn.server.etcd.auth.UnconfirmedTokens;
import io.cairn.server.port.MethodRules.Rule;
import io.cairn.server.rpc.BackupRole;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Origin;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Reads;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.TokenKey;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Identifies the caller and enforces {@link MethodRules}, for both network and in-process calls. Thread-safe. */
final class Authorization implements ServerInterceptor, AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    /** Retriable, so that a client tries another peer. */
    private static final Status ONLY_DIAGNOSTICS = Status.UNAVAILABLE.withDescription(
            "cairn: no leader has confirmed that the password is still valid, so this login is only for diagnostics;"
                    + " to read this peer's data, use a client certificate, or stop the peer and run `cairn recover`");

    private final Reads reads;
    private final PeerInfo peer;
    private final Tokens tokens;
    private final UnconfirmedTokens unconfirmed = new UnconfirmedTokens();
    private final Scheduler deadlines = new PooledScheduler("login-deadlines");

    Authorization(Reads reads, PeerInfo peer, Tokens tokens) {
        this.reads = reads;
        this.peer = peer;
        this.tokens = tokens;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        TokenKey key = reads.tokenKey();
        if (key == null) {
            return Contexts.interceptCall(anonymous(call, headers, Tenant.ADMIN).context(), call, headers, next);
        }
        Rule rule = MethodRules.of(call.getMethodDescriptor());
        if (rule == Rule.PUBLIC) {
            return unauthenticated(call, headers, next, anonymous(call, headers, Tenant.ANONYMOUS), null);
        }
        Caller caller;
        ApiError denied;
        ApiError noLogin;
        try (View view = reads.local()) {
            caller = identify(call, headers, key, view);
            denied = denial(caller, rule, view);
            noLogin = caller.tenant().equals(Tenant.ANONYMOUS) ? caller.denial(view, RequiredPermission.USER) : null;
        }
        if (denied != null) {
            return reject(call, denied.status());
        }
        if (UnconfirmedTokens.isOne(token(headers)) && !MethodRules.isForOutages(call.getMethodDescriptor())) {
            // An invalid token makes the client log in again, which helps once the peer can confirm the password.
            boolean canConfirm = peer.leaderId() != 0 && !reads.isStalled();
            return reject(call, canConfirm ? ApiError.INVALID_TOKEN.status() : ONLY_DIAGNOSTICS);
        }
        return noLogin == null
                ? admit(call, headers, next, caller)
                : unauthenticated(call, headers, next, caller, noLogin);
    }

    private <Q, R> ServerCall.Listener<Q> unauthenticated(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            Caller caller,
            @Nullable ApiError noLogin) {
        return admit(
                call,
                headers,
                (started, metadata) -> UnauthenticatedCall.start(started, metadata, next, noLogin, deadlines),
                caller);
    }

    private static <Q, R> ServerCall.Listener<Q> admit(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, Caller caller) {
        GrpcConnection connection = call.getAttributes().get(GrpcConnection.KEY);
        return connection == null || connection.memory().admitCallOf(caller.tenant())
                ? Contexts.interceptCall(caller.context(), call, headers, next)
                : reject(call, ApiError.TOO_MANY_REQUESTS.status());
    }

    private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static @Nullable ApiError denial(Caller caller, @Nullable Rule rule, View view) {
        if (rule == null) {
            return ApiError.PERMISSION_DENIED;
        }
        return switch (rule) {
            case PUBLIC, HANDLER -> null;
            case OPTIONAL_TOKEN -> caller.unknownToken() ? ApiError.INVALID_TOKEN : null;
            case USER -> caller.denial(view, RequiredPermission.USER);
            case BACKUP -> BackupRole.denial(caller, view);
            case ADMIN -> caller.denial(view, RequiredPermission.ADMIN);
        };
    }

    /** Returns the tenant of an HTTP request with these headers, which can only be authenticated by a token. */
    Tenant tenant(Metadata headers) {
        TokenKey key = reads.tokenKey();
        String token = token(headers);
        if (key == null || token == null) {
            return key == null ? Tenant.ADMIN : Tenant.ANONYMOUS;
        }
        try (View view = reads.local()) {
            return view.tenant(owner(token, key, view));
        }
    }

    /**
     * Identifies the caller. A token takes precedence over a certificate. JSON gateway calls carry no certificate,
     * because the gateway makes them in-process on behalf of its client.
     */
    private Caller identify(ServerCall<?, ?> call, Metadata headers, TokenKey key, View view) {
        String token = token(headers);
        Principal principal = token == null ? certified(call) : owner(token, key, view);
        Tenant tenant = view.tenant(principal);
        InetSocketAddress address = Origin.address(call, headers);
        ClientId client = principal == null || tenant.equals(Tenant.ANONYMOUS)
                ? connection(address)
                : new ClientId.User(principal.user());
        return new Caller(
                principal,
                token != null && principal == null,
                later -> token != null && hasExpired(token, later),
                tenant,
                address,
                requester(client));
    }

    private @Nullable Principal owner(String token, TokenKey stored, View view) {
        TokenKey key = BackupRole.signingKey(stored, view, peer);
        return UnconfirmedTokens.isOne(token)
                ? unconfirmed.identify(token, key, view.auth())
                : tokens.identify(token, key, view.auth());
    }

    private static @Nullable Principal certified(ServerCall<?, ?> call) {
        String name = call.getAttributes().get(ClientProtocols.COMMON_NAME);
        return name == null ? null : new Principal(name, 0);
    }

    private boolean hasExpired(String token, View view) {
        TokenKey key = view.auth().tokenKey();
        return key != null && owner(token, key, view) == null;
    }

    private static Caller anonymous(ServerCall<?, ?> call, Metadata headers, Tenant tenant) {
        InetSocketAddress address = Origin.address(call, headers);
        return new Caller(null, false, view -> false, tenant, address, requester(connection(address)));
    }

    private static ClientId connection(@Nullable InetSocketAddress address) {
        return address == null ? ClientId.LOCAL : new ClientId.Connection(address);
    }

    /**
     * Returns the requester of the current call, which counts as cancelled when the call's context is cancelled. gRPC
     * cancels the context when its client cancels or disconnects, and at its deadline.
     */
    private static Requester requester(ClientId client) {
        return new Requester(client, Context.current()::isCancelled);
    }

    private static @Nullable String token(Metadata headers) {
        String token = RoleInterceptor.first(headers, TOKEN);
        if (token != null) {
            return token;
        }
        String authorization = RoleInterceptor.first(headers, AUTHORIZATION);
        return authorization != null && authorization.startsWith(BEARER)
                ? authorization.substring(BEARER.length())
                : authorization;
    }

    @Override
    public void close() {
        deadlines.close();
    }
}
