package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.snapshot.Manifest;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Peer 1 of cluster 9, which fetches snapshots and takes its own only on request. */
public final class ReceivingPeer implements AutoCloseable {
    public final SnapshotStore snapshots;
    public final SnapshotControl control;
    public final Path incoming;
    public final CopySources copySources;
    public final LocalState state;
    public final Snapshotter snapshotter;

    public ReceivingPeer(Path directory, AppliedEntries entries, FailStop failStop, SimulatedTime time)
            throws IOException {

        snapshots = SnapshotStore.open(directory.resolve("snapshots"), 2);
        incoming = directory.resolve("incoming");
        copySources = new CopySources(directory.resolve("provenance"), 1);
        state = new LocalState(
                entries.store(),
                entries.progress(),
                snapshots,
                () -> 9,
                copySources,
                () -> snapshots.publish(incoming).lastIncluded());
        NoRaftLog raftLog = NoRaftLog.in(directory.resolve("log"));
        var policy = new SnapshotPolicy(
                1 << 30, RatisLog.SEGMENT_BYTES, Long.MAX_VALUE, 1 << 20, 1 << 20, Duration.ofDays(1));
        var schedule =
                new SnapshotSchedule(policy, entries.progress().lastIncluded(), new AlwaysMine(), List::of, time);
        snapshotter =
                new Snapshotter(state, raftLog, schedule, micros -> {}, failStop, time, new InlineScheduler(time));
        control = new SnapshotAdmin(state, raftLog, schedule, snapshotter, null, null, time);
    }

    public Path fetchedFiles() {
        return incoming.resolve(Manifest.FILES);
    }

    @Override
    public void close() {
        snapshotter.halt();
    }
}
