package io.cairn.consensus.simulation;

import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.snapshot.SnapshotPolicy;
import io.cairn.consensus.snapshot.SnapshotSchedule;
import io.cairn.consensus.transfer.OutgoingTransfers;
import io.cairn.consensus.transfer.SimulatedLogHolds;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Models the snapshot thread and the sender of snapshots, without files. The real {@link SnapshotSchedule},
 * {@link OutgoingTransfers} and HoldService make the decisions. Indices count from 1.
 */
final class ModelSnapshots {
    static final int CHUNK_BYTES = 1000;

    private static final int WRITE_MICROS = 50_000;
    private static final int READ_CHUNK_MICROS = 60_000;

    /** Shorter than the timeout after which an unresponsive receiver loses its retention hold. */
    private static final long HOLD_MICROS = 25_000_000;

    /**
     * The Raft log is measured only periodically, and a snapshot may stall, so the limit can be exceeded temporarily.
     */
    private static final int POLLS_OVER_LIMIT_MAX = 3;

    final SnapshotSchedule schedule;
    final ModelFetcher fetcher;

    private final SimulatedPeer peer;
    private final World world;
    private final Disk disk;
    private final OutgoingTransfers outgoing;

    /** The transfers for which this peer agreed to retain its Raft log, by receiver. Independent of the real holds. */
    private final Map<Integer, Promise> promises = new TreeMap<>();

    private int installs;
    private int pollsOverLimit;
    private boolean wanted;

    private record Promise(long index, long sinceMicros) {}

    ModelSnapshots(SimulatedPeer peer, EntryId from) {
        this.peer = peer;
        this.world = peer.world;
        this.disk = peer.disk;
        this.outgoing = new OutgoingTransfers(
                () -> disk.snapshot.lastIncluded().index(),
                peer.raft::commitOf,
                voter -> peer.raft.leads(),
                world.time);
        this.schedule = new SnapshotSchedule(world.scenario.policy(), from, randomTurns(), outgoing, world.time);
        this.fetcher = new ModelFetcher(peer);
        PeerService.Call holds = SimulatedLogHolds.service(peer.raft, () -> disk.raftLog.start() + 1, outgoing);
        peer.service.serve(
                CallCase.HOLD,
                request -> holds.handle(request).thenApply(granted -> {
                    promise((int) request.getSender(), request.getHold().getIndex());
                    return granted;
                }));
    }

    private SnapshotSchedule.Turns randomTurns() {
        return new SnapshotSchedule.Turns() {
            @Override
            public boolean tryAcquire() {
                return world.chance(0.7);
            }

            @Override
            public void release() {}
        };
    }

    /** Schedules the next poll. */
    void start() {
        peer.thread.schedule(SnapshotSchedule.POLL_INTERVAL, this::poll);
    }

    private SnapshotSchedule.ApplyPoint applied() {
        return new SnapshotSchedule.ApplyPoint(
                peer.progress.lastIncluded(), peer.progress.meter().bytes());
    }

    private void poll() {
        checkBound();
        SnapshotSchedule.ApplyPoint applied = applied();

        schedule.raftLogMeasured((disk.raftLog.next() - disk.raftLog.start()) * Scenario.ENTRY_BYTES, 0);
        if (schedule.isRaftLogFull(0)) {
            peer.record(Event.LOG_FULL, () -> "from " + (disk.raftLog.start() + 1) + " to " + disk.raftLog.next());
        }
        if (schedule.isDue(applied) || (wanted && schedule.isBehind(applied))) {
            int installsBefore = installs;
            peer.later(WRITE_MICROS, () -> finish(applied, installs == installsBefore));
        } else {
            purge();
        }
        wanted = false;
    }

    /** Entries that are not applied yet do not count, since no snapshot can cover them. */
    private void checkBound() {
        long entries = peer.progress.delivered().index() - disk.raftLog.start();
        pollsOverLimit =
                entries * Scenario.ENTRY_BYTES > world.scenario.policy().raftLogMaxBytes() ? pollsOverLimit + 1 : 0;
        world.check(
                pollsOverLimit <= POLLS_OVER_LIMIT_MAX,
                Invariant.LOG_IS_BOUNDED,
                () -> "the log of p" + peer.id + " stays over its limit, with " + entries + " applied entries");
    }

    private void finish(SnapshotSchedule.ApplyPoint begun, boolean publish) {
        if (publish) {
            peer.record(Event.SNAPSHOT, () -> begun.lastIncluded().toString());
            keep(new Disk.Snapshot(begun.lastIncluded(), peer.state.contents()));
            schedule.taken(begun, Duration.ZERO);
        } else {
            schedule.notTaken();
        }
        purge();
    }

    private void keep(Disk.Snapshot snapshot) {
        if (snapshot.lastIncluded().compareTo(disk.snapshot.lastIncluded()) > 0) {
            disk.snapshot = snapshot;
        }
    }

    private void purge() {
        EntryId target = schedule.purgeTarget(applied());
        if (target == null) {
            start();
            return;
        }
        promises.forEach((receiver, promise) -> checkHold(target, receiver, promise));
        peer.record(Event.PURGE, () -> "up to " + target);
        peer.progress.purgeLimit().raise(target);
        peer.raft.purge(() -> {
            schedule.purged(target);
            start();
        });
    }

    private void checkHold(EntryId target, int receiver, Promise promise) {
        if (peer.checker.highestCommit(receiver) + 1 >= promise.index()
                || world.micros() - promise.sinceMicros() > HOLD_MICROS) {
            return;
        }
        SnapshotPolicy policy = world.scenario.policy();
        boolean beyond = target.index() > promise.index();
        boolean space = schedule.raftLogBytes() + 3 * policy.segmentBytes() < policy.raftLogMaxBytes();
        peer.record(
                beyond ? Event.HOLD_OVERRIDDEN : Event.PURGE_UP_TO_HOLD,
                () -> "of p" + receiver + " at " + promise.index());
        world.check(
                !beyond || !space,
                Invariant.HELD_LOG_IS_KEPT,
                () -> "p" + peer.id + " purges up to " + target + " while p" + receiver + " receives the snapshot at "
                        + promise.index());
    }

    private void promise(int receiver, long index) {
        promises.put(receiver, new Promise(index, world.micros()));
    }

    /** Models SnapshotInstall, which abandons the snapshot in progress. */
    void install() {
        installs++;
        keep(disk.incoming);
        peer.state.install(disk.incoming.contents());
        EntryId stored = peer.state.lastEntry();
        boolean purged = stored.index() <= disk.raftLog.start();
        if (!purged && !RaftIds.termIndex(stored).equals(disk.raftLog.termIndex(stored.index() - 1))) {
            disk.raftLog.skipTo(stored.index() - 1);
            keep(new Disk.Snapshot(stored, peer.state.contents()));
        }
        peer.progress.installed(disk.snapshot.lastIncluded());
        schedule.installed(new SnapshotSchedule.ApplyPoint(
                disk.snapshot.lastIncluded(), applied().bytes()));
    }

    long snapshotBytes() {
        return (long) world.scenario.chunks() * CHUNK_BYTES;
    }

    CompletableFuture<Disk.Snapshot> offer(int receiver, long itsTerm, long minIndex) throws IOException {
        EntryId newest = disk.snapshot.lastIncluded();
        if (newest.index() == 0 || newest.index() < minIndex) {
            wanted = true;
            throw new IOException("no snapshot that new yet");
        }
        if (itsTerm < peer.raft.term()) {
            throw new IOException("in a later term than the receiver");
        }
        outgoing.begun(receiver, "p" + receiver, newest, snapshotBytes(), minIndex);
        promise(receiver, newest.index());
        return CompletableFuture.completedFuture(disk.snapshot);
    }

    CompletableFuture<String> chunk(int receiver, ChunkRequest request) {
        outgoing.chunkSent(receiver, snapshotBytes(), request, CHUNK_BYTES);
        promise(receiver, request.getIndex());
        CompletableFuture<String> data = new CompletableFuture<>();
        peer.later(READ_CHUNK_MICROS, () -> data.complete("chunk"));
        return data;
    }
}
