package io.cairn.consensus.node;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.disk.DiskPressure;
import io.cairn.consensus.disk.DiskWatch;
import io.cairn.consensus.disk.EarlyPurge;
import io.cairn.consensus.disk.FreeSpace.DirectoryDisk;
import io.cairn.consensus.snapshot.LocalState;
import io.cairn.consensus.snapshot.SnapshotComponents;
import io.cairn.protocol.PeerRequest.CallCase;
import java.io.IOException;

/** The components that keep a peer's disk from filling up: its snapshots, and its reactions to low free space. */
record StorageComponents(SnapshotComponents snapshots, DiskWatch disk, DiskPressure pressure) {

    static StorageComponents open(NodeContext core, Proposals proposals, CloseStack resources) throws IOException {
        ConsensusOptions options = core.options();
        Clock clock = core.clock();
        LocalState state = new LocalState(
                core.store(),
                core.progress(),
                core.state().snapshots(),
                core.calls()::clusterId,
                core.directory().copySources(),
                core.install()::ofReceived);
        SnapshotComponents snapshots = resources.push(new SnapshotComponents(
                options,
                state,
                core.directory().incoming(),
                core.raft(),
                core.network(),
                proposals,
                core.metrics(),
                core.failStop(),
                clock,
                core.backgroundScheduler("snapshotter")));
        DiskPressure pressure = new DiskPressure(core.id(), core.raft(), core.calls(), clock);
        DiskWatch disk = resources.push(new DiskWatch(
                options.disk(),
                options.dataDir(),
                DirectoryDisk.of(options.dataDir()),
                new EarlyPurge(
                        snapshots.control()::create,
                        () -> core.store().cluster().lastEntry().index(),
                        clock),
                pressure::update,
                core.failStop(),
                clock,
                new PooledScheduler("disk-watch")));
        core.serve(CallCase.DISK, pressure);
        return new StorageComponents(snapshots, disk, pressure);
    }

    /** Starts taking snapshots and monitoring the disk. Call once the Raft log exists. */
    void start() {
        snapshots.start();
        disk.start();
    }

    /** Returns whether replication to this peer is suspended, for a snapshot transfer or for lack of disk space. */
    boolean isCutOff() {
        return snapshots.fetcher().inProgress() || pressure.rejectsEntries();
    }
}
