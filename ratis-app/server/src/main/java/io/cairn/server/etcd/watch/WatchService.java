package io.cairn.server.etcd.watch;

import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.server.rpc.ServiceContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** etcd's Watch service. Handlers run on event loops and hand over to the pump; responses are encoded manually. */
public final class WatchService extends WatchGrpc.WatchImplBase {
    private final WatchPump pump;
    private final ServiceContext context;

    public WatchService(ServiceContext context, WatchPump pump) {
        this.pump = pump;
        this.context = context;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        WatchCall call = new WatchCall((ServerCallStreamObserver<WatchResponse>) responses, context);
        call.begin(pump);
        return call;
    }
}
