package io.cairn.etcd.watch;

import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.etcd.rpc.Headers;
import io.cairn.etcd.rpc.Replies;
import io.cairn.etcd.rpc.ServiceContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** etcd's Watch service. Handlers run on event loops and hand over to the pump; responses are encoded by hand. */
public final class WatchService extends WatchGrpc.WatchImplBase {
    private final WatchPump pump;
    private final WatchMessages messages;
    private final Replies replies;

    public WatchService(ServiceContext context, WatchPump pump) {
        this.pump = pump;
        this.replies = context.replies();
        this.messages =
                new WatchMessages(new Headers(context.peer()), context.limits().messageBytes(), replies.spools());
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        WatchCall call = new WatchCall((ServerCallStreamObserver<WatchResponse>) responses, messages, replies);
        call.begin(pump);
        return call;
    }
}
