package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.ratis.storage.PurgeableRaftLog;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.Snapshot.SnapshotInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves requests for a snapshot outside the schedule, and reports on the snapshots and the Raft log. */
record SnapshotAdmin(
        LocalState state, PurgeableRaftLog raftLog, SnapshotSchedule schedule, Snapshotter snapshotter, Clock clock)
        implements SnapshotControl {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotAdmin.class);

    /** Roughly the time that it takes to delete a segment. */
    private static final Duration DELETION_POLL_INTERVAL = Duration.ofMillis(5);

    /** Replacing a snapshot reads the whole store. */
    private static final Duration REPLACE_TIMEOUT = Duration.ofMinutes(30);

    @Override
    public CompletableFuture<SnapshotResult> create() {
        return snapshotter.submit(this::snapshotAndPurge);
    }

    @Override
    public CompletableFuture<SnapshotMetadata> createWithoutPurge() {
        return snapshotter.submit(() -> metadata(take().snapshot()));
    }

    private Snapshotter.Taken take() throws IOException {
        Snapshotter.Taken taken = snapshotter.take();
        if (taken == null) {
            throw new UnavailableException(UnavailableException.Reason.NOT_READY);
        }
        return taken;
    }

    private SnapshotResult snapshotAndPurge() throws IOException {
        RaftLogExtent before = raftLog.extent();
        Snapshotter.Taken taken = take();
        schedule.raftLogMeasured(raftLog.files().bytes());
        EntryId target = schedule.forcedPurgeTarget();
        if (target != null) {
            try {
                snapshotter.purge(target);
                awaitDeletion(target.index());
            } catch (IOException e) {
                // The snapshot is what was requested, and the response shows that the Raft log is unchanged.
                LOG.warn("{}", e.getMessage());
            }
        }
        return new SnapshotResult(
                metadata(taken.snapshot()), taken.tookMicros(), taken.gaps(), before, raftLog.extent());
    }

    /**
     * Waits until the segments up to the index are gone, or a timeout passes. Ratis deletes them on a thread of its
     * own.
     */
    private void awaitDeletion(long index) throws IOException {
        long deadline = clock.nanoTime() + Snapshotter.PURGE_TIMEOUT.toNanos();
        while (clock.nanoTime() - deadline < 0 && hasClosedSegmentUpTo(index)) {
            Blocking.sleep(clock, DELETION_POLL_INTERVAL);
        }
    }

    private boolean hasClosedSegmentUpTo(long index) throws IOException {
        return raftLog.files().segments(raftLog.lastIndex()).stream()
                .anyMatch(s -> !s.open() && s.extent().lastIndex() <= index);
    }

    @Override
    public List<String> verify(LongConsumer throttle) throws IOException {
        List<String> replaced = new ArrayList<>();
        for (var corrupt : state.snapshots().verifyAll(throttle).entrySet()) {
            Snapshot snapshot = corrupt.getKey();
            String what = "snapshot " + snapshot.lastIncluded() + " ("
                    + corrupt.getValue().getMessage() + ")";
            String failure = "could not replace the corrupt " + what;
            if (state.snapshots().list().contains(snapshot)
                    && !Blocking.get(snapshotter.replace(snapshot, corrupt.getValue()), REPLACE_TIMEOUT, failure)) {
                throw new IOException(failure);
            }
            replaced.add(what);
        }
        return replaced;
    }

    @Override
    public List<SnapshotMetadata> list() {
        return state.snapshots().list().stream().map(SnapshotAdmin::metadata).toList();
    }

    private static SnapshotMetadata metadata(Snapshot snapshot) {
        SnapshotInfo info = snapshot.manifest().info();
        return new SnapshotMetadata(snapshot.lastIncluded(), info.revision(), snapshot.bytes(), info.createdMillis());
    }

    @Override
    public List<SegmentStatus> explainRaftLog() {
        RaftLogReasons reasons = schedule.reasons(
                state.snapshots().newestIndex(), state.progress().reported().index());
        try {
            return raftLog.files().segments(raftLog.lastIndex()).stream()
                    .map(reasons::explain)
                    .toList();
        } catch (IOException e) {
            throw new UnavailableException(UnavailableException.Reason.NOT_READY);
        }
    }
}
