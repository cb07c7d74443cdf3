package io.cairn.etcd.watch;

import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.etcd.budget.Spools;
import io.cairn.etcd.rpc.Failures;
import io.cairn.etcd.rpc.Headers;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.etcd.rpc.RequestLimits;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** etcd's Watch service. Handlers run on event loops and hand over to the pump; responses are encoded by hand. */
public final class WatchService extends WatchGrpc.WatchImplBase {
    private final WatchPump pump;
    private final WatchMessages messages;
    private final Failures failures;

    public WatchService(PeerInfo peer, WatchPump pump, RequestLimits limits, Spools spools, Failures failures) {
        this.pump = pump;
        this.messages = new WatchMessages(new Headers(peer), limits.messageBytes(), spools);
        this.failures = failures;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        WatchCall call = new WatchCall((ServerCallStreamObserver<WatchResponse>) responses, messages, failures);
        call.begin(pump);
        return call;
    }
}
