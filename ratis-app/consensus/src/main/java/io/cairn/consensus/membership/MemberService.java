package io.cairn.consensus.membership;

import static io.cairn.consensus.membership.MemberChangeExecutor.cause;

import io.cairn.common.WarningThrottle;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.protocol.MemberChangeRequest;
import io.cairn.protocol.MemberChangeResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queues the membership changes on the leader, so that they run one at a time. Thread-safe; never blocks. */
public final class MemberService implements PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(MemberService.class);

    /** The maximum number of queued requests. It is small, because membership changes are manual. */
    private static final int WAITING_MAX = 16;

    private final MemberChangeExecutor executor;
    private final Semaphore capacity = new Semaphore(WAITING_MAX);

    /** A takeover does not count against the capacity, so that a stream of dry runs cannot prevent it. */
    private final AtomicBoolean takeoverQueued = new AtomicBoolean();

    private final WarningThrottle refusals = new WarningThrottle();
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    public MemberService(MemberChangeExecutor executor) {
        this.executor = executor;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        MemberChangeRequest asked = request.getMemberChange();
        MemberChange change = MemberMessages.change(asked.hasDryRun() ? asked.getDryRun() : asked);
        if (!capacity.tryAcquire()) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "too many membership changes are queued");
        }
        return enqueue(() -> asked.hasDryRun()
                        ? executor.dryRun(change).thenApply(MemberMessages::response)
                        : execute(change))
                .whenComplete((result, failure) -> capacity.release())
                .exceptionallyCompose(failure -> cause(failure) instanceof MemberChangeException rejected
                        ? CompletableFuture.completedFuture(MemberMessages.response(rejected))
                        : CompletableFuture.failedFuture(failure))
                .thenApply(result -> PeerResponse.newBuilder().setMemberChange(result));
    }

    private CompletableFuture<MemberChangeResponse.Builder> execute(MemberChange change) {
        return executor.execute(change)
                .thenApply(MemberChangeResponse.newBuilder()::setIndex)
                .whenComplete((done, failure) -> {
                    // The detail is logged because etcd's clients show only etcd's fixed error texts. Logging is
                    // throttled
                    // because a caller that waits for a learner retries every second.
                    if (failure != null && cause(failure) instanceof MemberChangeException refusal) {
                        refusals.log(
                                LOG::info,
                                "rejected " + change + " with " + refusal.reason() + ": " + refusal.detail());
                    }
                });
    }

    /** Queues a step of a takeover, unless one is already queued. Does not log on the calling thread. */
    public void start(Takeover takeover) {
        if (takeoverQueued.compareAndSet(false, true)) {
            enqueue(() -> executor.execute(takeover))
                    .whenCompleteAsync(
                            (done, failure) -> {
                                takeoverQueued.set(false);
                                if (failure != null) {
                                    refusals.log(
                                            LOG::info,
                                            "a spare could not take over yet: "
                                                    + (cause(failure) instanceof MemberChangeException refusal
                                                            ? refusal.detail()
                                                            : cause(failure).getMessage()));
                                }
                            },
                            executor.scheduler());
        }
    }

    private synchronized <T> CompletableFuture<T> enqueue(Supplier<CompletableFuture<T>> change) {
        CompletableFuture<T> result =
                last.handle((done, failure) -> change).thenComposeAsync(Supplier::get, executor.scheduler());
        last = result;
        return result;
    }
}
