package io.cairn.consensus.membership;

import io.cairn.common.WarningThrottle;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.MemberChangeRequest;
import io.cairn.protocol.MemberChangeResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.ReplicatedState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles membership changes on the leader, one at a time on a dedicated thread, since each blocks until its entries
 * are committed.
 */
public final class MemberService implements PeerService.Call, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberService.class);

    /** The maximum number of queued changes. It is small, because membership changes are manual. */
    private static final int WAITING_MAX = 16;

    /**
     * The interval at which the leader checks whether a spare must take over. It is short compared with the time that a
     * voter must be down before a spare replaces it.
     */
    private static final Duration TAKEOVER_POLL_INTERVAL = Duration.ofMillis(500);

    private final MemberChangeExecutor leader;
    private final ThreadPoolExecutor thread;
    private final WarningThrottle refusals = new WarningThrottle();

    /**
     * @param learnersMax how many learners there may be at the same time
     * @param stopping whether this peer has begun to shut down
     */
    public MemberService(
            MemberChanges raft,
            ReplicatedState store,
            Proposals proposals,
            PeerCalls calls,
            int learnersMax,
            Duration electionTimeout,
            BooleanSupplier stopping,
            Clock clock) {
        this.leader =
                new MemberChangeExecutor(raft, store, proposals, calls, learnersMax, electionTimeout, stopping, clock);
        this.thread = DaemonThreads.pool("members", 1, new ArrayBlockingQueue<>(WAITING_MAX));
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        MemberChangeRequest asked = request.getMemberChange();
        MemberChange change = MemberMessages.change(asked.hasDryRun() ? asked.getDryRun() : asked);
        try {
            return CompletableFuture.supplyAsync(() -> asked.hasDryRun() ? dryRun(change) : execute(change), thread)
                    .exceptionally(MemberService::rejection)
                    .thenApply(result -> PeerResponse.newBuilder().setMemberChange(result));
        } catch (RejectedExecutionException e) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "too many membership changes are queued");
        }
    }

    private MemberChangeResponse.Builder dryRun(MemberChange change) {
        return MemberMessages.response(leader.dryRun(change));
    }

    private MemberChangeResponse.Builder execute(MemberChange change) {
        try {
            return MemberChangeResponse.newBuilder().setIndex(leader.execute(change));
        } catch (MemberChangeException refusal) {
            // The detail is logged because etcd's clients show only etcd's fixed error texts. Logging is throttled
            // because a caller that waits for a learner retries every second.
            refusals.log(LOG::info, "rejected " + change + " with " + refusal.reason() + ": " + refusal.detail());
            throw refusal;
        }
    }

    /** Lets spares take over whenever this peer is the leader, until the scheduler is closed. */
    public void watchVoters(Scheduler scheduler) {
        SpareTakeover takeover = new SpareTakeover(leader);
        Runnable poll = () -> poll(takeover);
        scheduler.every(TAKEOVER_POLL_INTERVAL, () -> {
            // Queue the poll even if the thread is busy. Otherwise, a stream of dry runs could prevent a takeover.
            if (takeover.isEnabled()
                    && !thread.getQueue().contains(poll)
                    && thread.getQueue().remainingCapacity() > 0) {
                thread.execute(poll);
            }
        });
    }

    private void poll(SpareTakeover takeover) {
        try {
            takeover.poll();
        } catch (MemberChangeException | PeerRefusalException | UnavailableException e) {
            refusals.log(LOG::info, "a spare could not take over yet: " + e.getMessage());
        }
    }

    List<MemberProgress> progress() {
        return leader.progress();
    }

    private static MemberChangeResponse.Builder rejection(Throwable failure) {
        if (failure.getCause() instanceof MemberChangeException rejected) {
            return MemberMessages.response(rejected);
        }
        throw failure.getCause() instanceof RuntimeException known ? known : new IllegalStateException(failure);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
