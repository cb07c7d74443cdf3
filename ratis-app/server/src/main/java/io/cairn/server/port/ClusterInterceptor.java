package io.cairn.server.port;

import io.cairn.api.channel.ClusterHeader;
import io.cairn.api.error.ApiError;
import io.cairn.server.rpc.PeerInfo;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Rejects the calls that are meant for another cluster; see {@link ClusterHeader}. */
record ClusterInterceptor(PeerInfo peer) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String expected = headers.get(ClusterHeader.KEY);
        // A peer that has not joined a cluster serves only its status.
        if (expected == null || peer.clusterId() == 0 || expected.equals(id())) {
            return next.startCall(call, headers);
        }
        if (expected.equals(ClusterHeader.UNKNOWN)) {
            return next.startCall(introduced(call), headers);
        }
        call.close(ApiError.OTHER_CLUSTER.status(), withId(new Metadata()));
        return new ServerCall.Listener<>() {};
    }

    private <Q, R> ServerCall<Q, R> introduced(ServerCall<Q, R> call) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
                super.sendHeaders(withId(headers));
            }
        };
    }

    private Metadata withId(Metadata metadata) {
        metadata.put(ClusterHeader.KEY, id());
        return metadata;
    }

    private String id() {
        return Long.toHexString(peer.clusterId());
    }
}
