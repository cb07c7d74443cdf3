package io.cairn.server.rpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The client address of a call. */
public final class Origin {
    /** Carries the address of the JSON gateway's client. Trusted only on in-process calls. */
    public static final Metadata.Key<String> OF_GATEWAY =
            Metadata.Key.of("cairn-origin", Metadata.ASCII_STRING_MARSHALLER);

    private Origin() {}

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
}
