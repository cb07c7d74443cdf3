package io.cairn.consensus.transfer;

import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.snapshot.RaftLogHolds;
import io.cairn.store.model.EntryId;
import java.time.Duration;

/**
 * Tracks a peer that fetches a snapshot from this peer, or from a follower of this leader, until it has caught up or
 * gone silent. Thread-safe.
 */
final class OutgoingTransfer {
    private final long peer;
    private final String peerName;
    private final TransferredSnapshot transferred;
    private final boolean outrun;
    private volatile TransferRate progress;
    private volatile boolean started;
    private volatile long completeAt;
    private volatile long reused;
    private volatile long heardAt;
    private volatile long commit;

    /** @param outrun whether the Raft log was purged too early for the previous transfer */
    OutgoingTransfer(long peer, String peerName, TransferredSnapshot transferred, boolean outrun, long nanos) {
        this.peer = peer;
        this.peerName = peerName;
        this.transferred = transferred;
        this.outrun = outrun;
        this.progress = new TransferRate(nanos, 0);
        this.heardAt = nanos;
    }

    long peer() {
        return peer;
    }

    TransferredSnapshot transferred() {
        return transferred;
    }

    /**
     * @param hadBefore bytes that the receiver had before this chunk
     * @param received bytes that the receiver has including this chunk
     */
    void progressed(long nanos, long hadBefore, long received, long reusedBytes) {
        reused = reusedBytes;
        if (!started) {
            // Bytes that the receiver had before its first request must not count toward the rate.
            started = true;
            progress = new TransferRate(heardAt, hadBefore);
        }
        heardAt = nanos;
        // Requests in flight can be handled in any order, so the last one does not always have the highest count.
        progress.at(nanos, Math.min(transferred.bytes(), Math.max(progress.bytes(), received)));
        completeAt = nanos;
    }

    /** Records the peer's commit index as seen by the leader. An increase shows that the peer is alive. */
    void committed(long nanos, long index) {
        if (index > commit) {
            commit = index;
            heardAt = nanos;
        }
    }

    /** Returns whether the peer has been silent for longer than even installing its snapshot could explain. */
    boolean isAbandoned(long nanos) {
        return isSilent(nanos, TransferLimits.extended(TransferLimits.HOLD_IDLE_MAX, transferred.bytes()));
    }

    boolean isSilent(long nanos, Duration longest) {
        return nanos - heardAt > longest.toNanos();
    }

    /** Returns whether the Raft log was purged too early for an earlier transfer to this peer. */
    boolean isOutrun() {
        return outrun;
    }

    /**
     * Returns whether to throttle writes for this peer. Throttling ends {@link TransferLimits#CATCH_UP_THROTTLE_MAX}
     * after the peer has received its snapshot, even if the peer has not caught up by then.
     */
    boolean needsThrottle(long nanos) {
        boolean following = isComplete() && nanos - completeAt > TransferLimits.CATCH_UP_THROTTLE_MAX.toNanos();
        return outrun && !following && !isSilent(nanos, TransferLimits.HOLD_IDLE_MAX);
    }

    /**
     * Returns whether the peer has begun but not finished fetching chunks. An offer alone does not count: a peer that
     * requests no chunks may have found a better source.
     */
    boolean isInProgress() {
        return started && !isComplete();
    }

    boolean isComplete() {
        return progress.bytes() >= transferred.bytes();
    }

    TransferStatus status(long nanos) {
        return new TransferStatus(
                true,
                peer,
                peerName,
                transferred.lastIncluded().index(),
                progress.bytes(),
                transferred.bytes(),
                reused,
                progress.bytesPerSecond(nanos));
    }

    /** Returns the estimated milliseconds until the transfer completes. */
    long needMillis(long nanos) {
        return isComplete() ? 0 : Math.max(0, status(nanos).etaMillis());
    }

    /**
     * Returns the retention hold for this transfer.
     *
     * @param throttles whether this peer may throttle writes for this receiver. It does so only if the Raft log was
     *     purged during the receiver's previous transfer
     */
    RaftLogHolds.Hold hold(long nanos, boolean throttles) {
        String source = transferred.isOwn() ? "" : " from " + transferred.from();
        String phase = isComplete()
                ? " is catching up from the snapshot at "
                        + transferred.lastIncluded().index()
                : " is receiving the snapshot at " + transferred.lastIncluded().index() + source + " ("
                        + status(nanos).progress() + ")";
        String throttled = outrun && throttles
                ? "; writes are throttled because the Raft log was purged during its previous transfer"
                : "";
        return new RaftLogHolds.Hold(
                Math.max(transferred.lastIncluded().index(), commit),
                "transfer to " + peerName + ": it" + phase + throttled);
    }

    /**
     * A snapshot that a peer is receiving.
     *
     * @param lastIncluded the snapshot's last entry, after which the peer needs the Raft log
     * @param bytes the total size of the snapshot's files
     * @param from the sender's name; empty for this peer
     */
    record TransferredSnapshot(EntryId lastIncluded, long bytes, String from) {
        static TransferredSnapshot own(EntryId lastIncluded, long bytes) {
            return new TransferredSnapshot(lastIncluded, bytes, "");
        }

        boolean isOwn() {
            return from.isEmpty();
        }
    }
}
