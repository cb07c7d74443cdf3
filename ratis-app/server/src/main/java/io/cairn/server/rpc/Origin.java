package io.cairn.server.rpc;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.machine.MachineAdminGrpc;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The client address of a call, tracked for the few calls that are audited. */
public final class Origin implements ServerInterceptor {
    /** Carries the address of the JSON gateway's client. Trusted only on in-process calls. */
    public static final Metadata.Key<String> OF_GATEWAY =
            Metadata.Key.of("cairn-origin", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<String> OF_CALL = Context.keyWithDefault("origin", "this process");

    /** Operator services. The others are too busy to afford the overhead. */
    private static final Set<String> AUDITED = Set.of(
            AuthGrpc.SERVICE_NAME,
            ClusterGrpc.SERVICE_NAME,
            MaintenanceGrpc.SERVICE_NAME,
            AdminGrpc.SERVICE_NAME,
            MachineAdminGrpc.SERVICE_NAME);

    private Origin() {}

    /** Exposes the origin to the handlers of an audited service; returns other services unchanged. */
    public static ServerServiceDefinition knownIn(ServerServiceDefinition service) {
        return AUDITED.contains(service.getServiceDescriptor().getName())
                ? ServerInterceptors.intercept(service, new Origin())
                : service;
    }

    /** The origin of the call being handled on this thread. */
    static String ofCall() {
        return OF_CALL.get();
    }

    /** Returns null if the call originates in this process. */
    public static @Nullable InetSocketAddress address(ServerCall<?, ?> call, Metadata headers) {
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote) {
            return remote;
        }
        String forwarded = headers.get(OF_GATEWAY);
        if (forwarded == null) {
            return null;
        }
        int colon = forwarded.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                forwarded.substring(0, colon), Integer.parseInt(forwarded.substring(colon + 1)));
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        String origin = address instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress() + ":" + remote.getPort()
                : headers.get(OF_GATEWAY);
        Context context = origin == null ? Context.current() : Context.current().withValue(OF_CALL, origin);
        return Contexts.interceptCall(context, call, headers, next);
    }
}
