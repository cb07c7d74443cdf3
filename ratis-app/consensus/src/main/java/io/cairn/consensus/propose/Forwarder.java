package io.cairn.consensus.propose;

import com.google.protobuf.UnsafeByteOperations;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.ProposalTarget;
import io.cairn.consensus.raft.Proposed;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.ProposeRequest;
import io.cairn.protocol.Refusal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/** Sends copies of a batch to the leader, local or remote. Called on the proposer thread. */
public final class Forwarder {
    private final long ownId;
    private final ProposalTarget raft;
    private final PeerCalls calls;
    private final Scheduler timer;
    private final Runnable wake;

    /**
     * The total size of the forwarded copies that have no response yet. The next copy may queue behind them on the
     * network.
     */
    private final AtomicLong forwardingBytes = new AtomicLong();

    private volatile long reportedRoundTripNanos;

    /** @param wake wakes the proposer, shortly after a copy was rejected or lost */
    public Forwarder(long ownId, ProposalTarget raft, PeerCalls calls, Scheduler timer, Runnable wake) {
        this.timer = timer;
        this.wake = wake;
        this.ownId = ownId;
        this.raft = raft;
        this.calls = calls;
    }

    /** Returns the size of the forwarded batches that the leader has not responded to yet. Thread-safe. */
    public long forwardingBytes() {
        return forwardingBytes.get();
    }

    boolean knowsLeader() {
        return raft.leader() != 0;
    }

    /**
     * Returns the part of this peer's write latency that is spent on the network, as the last leader reported it, or 0
     * if no leader has reported it.
     */
    long roundTripNanos() {
        return raft.leader() == ownId ? raft.roundTripNanos(ownId) : reportedRoundTripNanos;
    }

    /**
     * Sends a copy of the batch, unless the leader already has one.
     *
     * @param after see {@link Proposed#after}
     * @return nanoseconds until the next check
     */
    long send(InFlight batch, long after) {
        long term = raft.term();
        long leader = raft.leader();
        if (leader == 0 || !batch.needsCopyFor(term)) {
            return ProposalLimits.POLL_INTERVAL.toNanos();
        }
        int copy = batch.sending(term);
        Proposed proposed = new Proposed(term, after, batch.batch(), batch.bytes());
        if (leader == ownId) {
            raft.append(proposed).whenComplete((done, rejected) -> {
                if (rejected == null) {
                    batch.appended(copy);
                } else {
                    batch.failed(copy);
                }
            });
            return batch.needsCopyFor(term)
                    ? ProposalLimits.RETRY_AFTER.toNanos()
                    : ProposalLimits.POLL_INTERVAL.toNanos();
        }
        forward(leader, proposed).whenComplete((response, failure) -> {
            forwardingBytes.addAndGet(-batch.bytes().length);
            if (failure == null) {
                reportedRoundTripNanos = response.getPropose().getRoundTripNanos();
                batch.appended(copy);
            } else {
                batch.failed(copy);
                timer.schedule(pause(failure), wake);
            }
        });
        return ProposalLimits.POLL_INTERVAL.toNanos();
    }

    private CompletableFuture<PeerResponse> forward(long leader, Proposed proposed) {
        PeerRequest.Builder request = PeerRequest.newBuilder()
                .setPropose(ProposeRequest.newBuilder()
                        .setTerm(proposed.term())
                        .setAfter(proposed.after())
                        .setBatch(UnsafeByteOperations.unsafeWrap(proposed.bytes())));
        int bytes = proposed.bytes().length;
        Duration timeout = ProposalLimits.forwardTimeout(forwardingBytes.addAndGet(bytes));
        return bytes <= ProposalLimits.QUICK_BATCH_BYTES_MAX
                ? calls.quickCall(leader, request, timeout)
                : calls.call(leader, request, timeout);
    }

    /**
     * Returns the delay before a retry. It is longer if a leader with an older build cannot decode the batch, because
     * only a new leader can accept it.
     */
    private static Duration pause(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean unreadable =
                cause instanceof PeerRefusalException refusal && refusal.reason() == Refusal.Reason.INVALID;
        return unreadable ? ProposalLimits.POLL_INTERVAL : ProposalLimits.RETRY_AFTER;
    }

    /** Appends the queued batches that are due, since other peers' batches may be waiting for this thread. */
    void pump() {
        raft.pump();
    }
}
