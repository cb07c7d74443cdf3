package io.cairn.server.etcd.lease;

import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Reads;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * One client's keep-alive stream; responses are sent in request order. Renewals are pipelined, since a client may hold
 * thousands of leases. Requests are read only as fast as responses are sent, so a stalled client costs little.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    private record Renewal(long id, ResponseHeader header, CompletableFuture<Long> seconds) {}

    private final ServerCallStreamObserver<LeaseKeepAliveResponse> call;
    private final Caller caller = Caller.ofCall();
    private final LeaseTimes leases;
    private final ServiceContext context;
    private final Reads reads;
    private final Replies replies;
    private final RenewalWindow window;
    private final Executor replier;
    private final Queue<Renewal> inProgress = new ConcurrentLinkedQueue<>();
    private volatile boolean halfClosed;
    /** Whether the stream has been closed. Accessed only on the thread that sends the replies. */
    private boolean ended;

    KeepAliveStream(
            ServerCallStreamObserver<LeaseKeepAliveResponse> call,
            ServiceContext context,
            LeaseTimes leases,
            RenewalWindow window) {
        this.call = call;
        this.leases = leases;
        this.context = context;
        this.reads = context.reads();
        this.replies = context.replies();
        this.window = window;
        this.replier = replies.replier();
    }

    void begin() {
        call.disableAutoRequest();
        call.setOnReadyHandler(this::flushSoon);
        call.setOnCancelHandler(this::close);
        call.setOnCloseHandler(this::close);
        call.request(RenewalWindow.INITIAL);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        // As in etcd, the header reflects the state before the renewal.
        ResponseHeader header;
        try (View view = reads.local()) {
            header = context.header(view.revision());
        }
        CompletableFuture<Long> seconds = renew(request.getID());
        inProgress.add(new Renewal(request.getID(), header, seconds));
        int more = window.received();
        seconds.whenComplete((done, failure) -> flushSoon());
        if (more > 0) {
            call.request(more);
        }
    }

    private void close() {
        inProgress.clear();
        window.close();
    }

    private CompletableFuture<Long> renew(long lease) {
        if (reads.tokenKey() == null) {
            return leases.renew(lease, caller.client());
        }
        // The permission check covers every key attached to the lease, so it must not run on the event loop.
        return replies.query(CompletableFuture.completedFuture(reads.local()), view -> {
                    caller.check(view, new RequiredPermission.WriteLease(lease));
                    return lease;
                })
                .thenCompose(id -> leases.renew(id, caller.client()));
    }

    private void flushSoon() {
        replier.execute(this::flush);
    }

    private void flush() {
        try {
            sendCompleted();
        } catch (RuntimeException ended) {
            // The client has just disconnected.
            this.ended = true;
            inProgress.clear();
        }
    }

    private void sendCompleted() {
        Renewal next;
        while (!ended
                && call.isReady()
                && (next = inProgress.peek()) != null
                && next.seconds().isDone()) {
            inProgress.poll();
            send(next);
        }
        if (!ended && halfClosed && inProgress.isEmpty()) {
            ended = true;
            call.onCompleted();
        }
    }

    private void send(Renewal renewal) {
        if (renewal.seconds().isCompletedExceptionally()) {
            ended = true;
            inProgress.clear();
            renewal.seconds().whenComplete((none, failure) -> replies.fail(call, failure));
            return;
        }
        call.onNext(LeaseKeepAliveResponse.newBuilder()
                .setHeader(renewal.header())
                .setID(renewal.id())
                .setTTL(renewal.seconds().join())
                .build());
        window.responded();
        call.request(1);
    }

    @Override
    public void onError(Throwable cancelled) {
        inProgress.clear();
    }

    @Override
    public void onCompleted() {
        halfClosed = true;
        flushSoon();
    }
}
