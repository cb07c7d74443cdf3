package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.snapshot.Manifest;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Peer 1 of cluster 9, which fetches snapshots and takes its own only on request. */
final class ReceivingPeer implements AutoCloseable {
    final SnapshotStore snapshots;
    final SnapshotControl control;
    final Path incoming;
    final CopySources copySources;
    private final LocalState state;
    private final Snapshotter snapshotter;
    private final SimulatedTime time;

    ReceivingPeer(Path directory, AppliedEntries entries, FailStop failStop, SimulatedTime time) throws IOException {
        this.time = time;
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

    SnapshotFetcher fetcher(SnapshotFetcher.Receiver self, PeerCalls.Transport transport, Scheduler scheduler) {
        return new SnapshotFetcher(
                self, state, new PeerCalls(transport, 1, () -> 9, Long::toString), snapshotter, time, scheduler);
    }

    Path fetchedFiles() {
        return incoming.resolve(Manifest.FILES);
    }

    @Override
    public void close() {
        snapshotter.halt();
    }
}
