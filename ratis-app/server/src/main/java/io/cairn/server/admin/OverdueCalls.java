package io.cairn.server.admin;

import io.cairn.api.admin.DescribeOverdueResponse;
import io.cairn.api.admin.ReleaseOverdueRequest;
import io.cairn.api.admin.ReleaseOverdueResponse;
import io.cairn.consensus.Requester;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Workers;
import io.cairn.store.View;
import io.cairn.store.cluster.ReleaseHold;
import io.cairn.store.cluster.Tick;
import io.cairn.store.model.Outcome;
import io.cairn.store.timer.RestorePause;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Describes and releases the timers and the retention that a restore or a jump of the clock has paused. */
final class OverdueCalls {
    private final ServiceContext context;
    private final PeerInfo peer;
    private final Replies replies;

    OverdueCalls(ServiceContext context) {
        this.context = context;
        this.peer = context.peer();
        this.replies = context.replies();
    }

    void describe(StreamObserver<DescribeOverdueResponse> call) {
        Executor lane = replies.lane(Workers.Lane.SCAN, Caller.ofCall().client());
        replies.respond(
                context.reads().linearizable(),
                lane,
                call,
                view -> AdminMessages.overdue(view, pause(peer, view)).toBuilder()
                        .setClusterTimeMs(view.timeMillis())
                        .setIgnoredClockMs(peer.ignoresClockJump() ? System.currentTimeMillis() : 0)
                        .build());
    }

    /** While a jump of the clock is ignored, nothing becomes due by that clock. */
    static RestorePause pause(PeerInfo peer, View view) {
        return peer.ignoresClockJump()
                ? new RestorePause(true, true)
                : view.logs().hold();
    }

    void release(ReleaseOverdueRequest request, StreamObserver<ReleaseOverdueResponse> call) {
        if (peer.ignoresClockJump() && !request.getAcceptClock()) {
            replies.fail(
                    call,
                    Status.FAILED_PRECONDITION
                            .withDescription("cairn: the peer's clock has jumped to "
                                    + Instant.now().truncatedTo(ChronoUnit.SECONDS)
                                    + "; correct it, or add --accept-clock if that time is right")
                            .asRuntimeException());
            return;
        }
        Audit audit = Audit.ofCall();
        CompletableFuture<Outcome> released = Caller.ofCall().propose(context.proposals(), new ReleaseHold());
        replies.write(
                released.thenCompose(outcome -> request.getAcceptClock()
                        ? confirmClockJump(outcome)
                        : CompletableFuture.completedFuture(outcome)),
                call,
                outcome -> {
                    audit.changed("the timers and retention that were paused were resumed");
                    return ReleaseOverdueResponse.getDefaultInstance();
                });
    }

    /** Runs after the release, which has checked the caller's permission. The tick stores the new time. */
    private CompletableFuture<Outcome> confirmClockJump(Outcome released) {
        if (!(released instanceof Outcome.Published) || !peer.ignoresClockJump()) {
            return CompletableFuture.completedFuture(released);
        }
        peer.confirmClockJump();
        return context.proposals().propose(new Tick(), Requester.CLUSTER);
    }
}
