package io.cairn.consensus.transfer;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.snapshot.RaftLogHolds;
import io.cairn.consensus.snapshot.RaftLogHolds.Hold;
import io.cairn.consensus.transfer.OutgoingTransfer.TransferredSnapshot;
import io.cairn.protocol.ChunkRequest;
import io.cairn.store.model.EntryId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the peers that fetch a snapshot from this peer, or from a follower of this leader. The Raft log entries that
 * follow the snapshot are retained until that peer has caught up or stopped responding. Thread-safe.
 */
public final class OutgoingTransfers implements RaftLogHolds {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingTransfers.class);

    private final LongSupplier newestSnapshot;
    private final LongUnaryOperator commits;
    private final LongPredicate throttlesFor;
    private final Clock clock;
    private final Map<Long, OutgoingTransfer> byPeer = new ConcurrentHashMap<>();
    private final AtomicLong sentBytes = new AtomicLong();
    private final LogInterval logInterval;

    /**
     * @param newestSnapshot the index of this peer's newest snapshot, or 0
     * @param commits a peer's last known commit index, or 0 if unknown
     * @param throttlesFor whether to throttle writes for a peer if the Raft log was purged during its transfer. This is
     *     true only on the leader, and only for {@link FutureVoters}.
     */
    public OutgoingTransfers(
            LongSupplier newestSnapshot, LongUnaryOperator commits, LongPredicate throttlesFor, Clock clock) {
        this.newestSnapshot = newestSnapshot;
        this.commits = commits;
        this.throttlesFor = throttlesFor;
        this.clock = clock;
        this.logInterval = LogInterval.delayed(clock);
    }

    /**
     * Starts retaining the Raft log for a peer that was offered one of this peer's snapshots.
     *
     * @param minIndex the minimum index that the peer must reach
     */
    public void begun(long peer, String name, EntryId lastIncluded, long bytes, long minIndex) {
        hold(peer, name, TransferredSnapshot.own(lastIncluded, bytes), minIndex);
    }

    /** Returns whether the peer is known to be receiving exactly this snapshot. */
    boolean isHeldFor(long peer, TransferredSnapshot transferred) {
        OutgoingTransfer transfer = byPeer.get(peer);
        return transfer != null && transfer.transferred().equals(transferred);
    }

    /** Starts retaining the Raft log for a peer that receives a snapshot from this or another peer. */
    void hold(long peer, String name, TransferredSnapshot transferred, long minIndex) {
        long now = clock.nanoTime();
        boolean outrun = isOutrun(byPeer.get(peer), minIndex, now);
        byPeer.put(peer, new OutgoingTransfer(peer, name, transferred, outrun, now));
        String suffix = outrun ? "; the Raft log was purged during the previous transfer" : "";
        EntryId snapshot = transferred.lastIncluded();
        if (transferred.isOwn()) {
            LOG.info("sending the snapshot {} to {}: {} bytes{}", snapshot, name, transferred.bytes(), suffix);
        } else {
            LOG.info(
                    "retaining the Raft log after the snapshot {}, which {} is receiving from {}: {} bytes{}",
                    snapshot,
                    name,
                    transferred.from(),
                    transferred.bytes(),
                    suffix);
        }
    }

    /** Records the progress of a peer that receives a snapshot from another peer. */
    void progressed(long peer, TransferredSnapshot transferred, long received, long reused) {
        OutgoingTransfer transfer = byPeer.get(peer);
        if (transfer != null && transfer.transferred().equals(transferred)) {
            transfer.progressed(clock.nanoTime(), received, received, reused);
        }
    }

    /** Returns whether the peer needs a newer snapshot because the Raft log after its previous snapshot was purged. */
    private static boolean isOutrun(@Nullable OutgoingTransfer before, long minIndex, long now) {
        return before != null
                && !before.isAbandoned(now)
                && (before.isOutrun()
                        || minIndex > before.transferred().lastIncluded().index());
    }

    /** Records a chunk that was sent from a snapshot of this many bytes. */
    public void chunkSent(long peer, long bytes, ChunkRequest request, int length) {
        long now = clock.nanoTime();
        sentBytes.addAndGet(length);
        OutgoingTransfer transfer = byPeer.get(peer);
        TransferredSnapshot transferred =
                TransferredSnapshot.own(new EntryId(request.getTerm(), request.getIndex()), bytes);
        if (transfer == null || !transfer.transferred().equals(transferred)) {
            transfer = new OutgoingTransfer(peer, Long.toHexString(peer), transferred, false, now);
            byPeer.put(peer, transfer);
        }
        transfer.progressed(now, request.getReceived(), request.getReceived() + length, request.getReused());
        if (logInterval.tryAcquire()) {
            transfers()
                    .forEach(t ->
                            LOG.info("sending the snapshot at {} to {}: {}", t.index(), t.peerName(), t.progress()));
        }
    }

    /** Returns the bytes sent since the process started. */
    public long sentBytes() {
        return sentBytes.get();
    }

    /** Returns the transfers that this peer is currently sending. */
    public List<TransferStatus> transfers() {
        long now = clock.nanoTime();
        return byPeer.values().stream()
                .filter(s -> s.transferred().isOwn() && s.isInProgress())
                .filter(s -> !s.isSilent(now, TransferLimits.HOLD_IDLE_MAX))
                .map(s -> s.status(now))
                .toList();
    }

    @Override
    public long remainingCatchUpMillis() {
        long now = clock.nanoTime();
        return byPeer.values().stream()
                .filter(s -> s.needsThrottle(now) && throttlesFor.test(s.peer()))
                .mapToLong(s -> s.needMillis(now))
                .max()
                .orElse(-1);
    }

    @Override
    public List<Hold> holds() {
        long now = clock.nanoTime();
        long target = newestSnapshot.getAsLong();
        for (OutgoingTransfer transfer : List.copyOf(byPeer.values())) {
            long commit = commits.applyAsLong(transfer.peer());
            transfer.committed(now, commit);
            // If the peer has committed entries after the snapshot without having received all of its files, the leader
            // has sent it the Raft log instead.
            boolean isPast = commit > transfer.transferred().lastIncluded().index();
            boolean caughtUp = (transfer.isComplete() || isPast) && commit >= target;
            if (caughtUp || transfer.isAbandoned(now)) {
                byPeer.remove(transfer.peer(), transfer);
            }
        }
        return byPeer.values().stream()
                .map(s -> s.hold(now, throttlesFor.test(s.peer())))
                .toList();
    }
}
