package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.consensus.propose.Proposer.Admission;
import io.cairn.store.command.Command;
import io.cairn.store.command.Trait;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for client writes. A write rejected here was never sent, so the client can retry elsewhere. Writes
 * wait while the Raft log is full, since a snapshot is usually about to free space. They also wait until this peer has
 * joined a cluster, as they would for a leader. Thread-safe.
 */
final class WriteAdmission implements Admission {
    /**
     * How long the Raft log may be full before new writes are rejected instead of queued. After a whole request
     * timeout, new writes are unlikely to succeed by waiting.
     */
    static final long WAIT_NANOS = ProposalLimits.REQUEST_TIMEOUT.toNanos();

    private final BooleanSupplier hasJoined;
    private final BooleanSupplier raftLogFull;
    private final LongSupplier lag;
    private final Clock clock;

    /** Clock time at which the Raft log became full; null if it is not full. */
    private volatile @Nullable Long fullSince;

    /**
     * @param hasJoined whether the peer is in a cluster, and has caught up if it had to
     * @param raftLogFull whether the Raft log could outgrow its bound
     * @param lag the number of entries that this peer has yet to apply, see {@link ReplicaLag}
     */
    WriteAdmission(BooleanSupplier hasJoined, BooleanSupplier raftLogFull, LongSupplier lag, Clock clock) {
        this.hasJoined = hasJoined;
        this.raftLogFull = raftLogFull;
        this.lag = lag;
        this.clock = clock;
    }

    @Override
    public @Nullable Reason rejection(Command command) {
        if (fullNanos() >= WAIT_NANOS) {
            return Reason.NO_SPACE;
        }
        // A write is acknowledged when this peer applies it, which takes too long on a lagging peer. Alarms are exempt,
        // because they need no response, and a lagging peer must be able to raise an alarm that stops writes on the
        // other peers.
        long behind = command.terms().has(Trait.URGENT) ? 0 : lag.getAsLong();
        if (behind == ReplicaLag.UNKNOWN) {
            return Reason.NOT_READY;
        }
        return behind > ProposalLimits.LAG_MAX ? Reason.TOO_MANY_REQUESTS : null;
    }

    @Override
    public @Nullable Reason hold() {
        if (!hasJoined.getAsBoolean()) {
            return Reason.NO_LEADER;
        }
        return fullNanos() >= 0 ? Reason.NO_SPACE : null;
    }

    /** Returns how long the Raft log has been full; negative if it is not. */
    private long fullNanos() {
        if (!raftLogFull.getAsBoolean()) {
            fullSince = null;
            return -1;
        }
        Long since = fullSince;
        long now = clock.nanoTime();
        if (since == null) {
            fullSince = now;
            return 0;
        }
        return now - since;
    }
}
