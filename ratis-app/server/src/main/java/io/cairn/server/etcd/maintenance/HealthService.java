package io.cairn.server.etcd.maintenance;

import io.cairn.api.health.HealthCheckRequest;
import io.cairn.api.health.HealthCheckResponse;
import io.cairn.api.health.HealthCheckResponse.ServingStatus;
import io.cairn.api.health.HealthGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * gRPC's health service. As in etcd, it only shows load balancers that the port is open, and knows only the empty
 * service name. The /readyz endpoint reports whether this peer can read and write.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> call) {
        if (!request.getService().isEmpty()) {
            call.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
            return;
        }
        call.onNext(response(ServingStatus.SERVING));
        call.onCompleted();
    }

    /** The status never changes, so the stream sends one message and then idles until the client cancels it. */
    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> call) {
        boolean known = request.getService().isEmpty();
        call.onNext(response(known ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN));
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
