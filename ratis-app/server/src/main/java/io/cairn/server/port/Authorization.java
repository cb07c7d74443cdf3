package io.cairn.server.port;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.server.etcd.auth.Tokens;
import io.cairn.server.port.MethodRules.Rule;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.Origin;
import io.cairn.server.rpc.Reads;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Identifies the caller and enforces {@link MethodRules}, for both network and in-process calls. */
record Authorization(Reads reads, Tokens tokens) implements ServerInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        TokenKey key = reads.tokenKey();
        Rule rule = key == null ? Rule.PUBLIC : MethodRules.of(call.getMethodDescriptor());
        if (key == null || rule == Rule.PUBLIC) {
            return Contexts.interceptCall(anonymous(call, headers, false).context(), call, headers, next);
        }
        Caller caller;
        EtcdError denied;
        try (View view = reads.local()) {
            caller = identify(call, headers, key, view);
            denied = denial(caller, rule, view);
        }
        if (denied != null) {
            call.close(denied.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return Contexts.interceptCall(caller.context(), call, headers, next);
    }

    private static @Nullable EtcdError denial(Caller caller, @Nullable Rule rule, View view) {
        if (rule == null) {
            return EtcdError.PERMISSION_DENIED;
        }
        return switch (rule) {
            case PUBLIC, HANDLER -> null;
            case OPTIONAL_TOKEN -> caller.unknownToken() ? EtcdError.INVALID_TOKEN : null;
            case USER -> caller.denial(view, RequiredPermission.USER);
            case ADMIN -> caller.denial(view, RequiredPermission.ADMIN);
        };
    }

    /**
     * A token takes precedence over a certificate. JSON gateway calls carry no certificate: it would not be their
     * client's.
     */
    private Caller identify(ServerCall<?, ?> call, Metadata headers, TokenKey key, View view) {
        String token = token(headers);
        if (token == null) {
            String name = call.getAttributes().get(ClientProtocols.COMMON_NAME);
            return name == null ? anonymous(call, headers, false) : user(new Principal(name, 0));
        }
        Principal principal = tokens.identify(token, key, view.auth());
        return principal == null ? anonymous(call, headers, true) : user(principal);
    }

    private static Caller user(Principal principal) {
        return new Caller(principal, false, requester(new ClientId.User(principal.user())));
    }

    private static Caller anonymous(ServerCall<?, ?> call, Metadata headers, boolean unknownToken) {
        InetSocketAddress address = Origin.address(call, headers);
        return new Caller(
                null, unknownToken, requester(address == null ? ClientId.LOCAL : new ClientId.Connection(address)));
    }

    /** gRPC cancels a call's context when its client cancels or disconnects, and at its deadline. */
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
}
