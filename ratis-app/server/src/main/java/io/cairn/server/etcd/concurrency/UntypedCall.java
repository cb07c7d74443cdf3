package io.cairn.server.etcd.concurrency;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * Reports every failure as UNKNOWN with the error's text, as etcd does for the services that it builds on its own
 * client.
 */
record UntypedCall<R>(StreamObserver<R> call) implements StreamObserver<R> {
    @Override
    public void onNext(R response) {
        call.onNext(response);
    }

    @Override
    public void onError(Throwable error) {
        call.onError(Status.UNKNOWN
                .withDescription(Status.fromThrowable(error).getDescription())
                .asRuntimeException());
    }

    @Override
    public void onCompleted() {
        call.onCompleted();
    }
}
