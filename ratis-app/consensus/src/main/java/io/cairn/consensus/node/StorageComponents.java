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
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.snapshot.LocalState;
import io.cairn.consensus.snapshot.SnapshotComponents;
import io.cairn.consensus.transfer.OutgoingTransfers;
import io.cairn.consensus.transfer.TransferComponents;
import io.cairn.protocol.PeerRequest.CallCase;
import java.io.IOException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The components that keep a peer's disk from filling up: its snapshots, and its reactions to low free space. */
record StorageComponents(
        SnapshotComponents snapshots, TransferComponents transfers, DiskWatch disk, DiskPressure pressure) {

    static StorageComponents open(
            NodeContext context,
            Proposals proposals,
            LongPredicate inSync,
            Supplier<ClusterHealth> health,
            CloseStack resources)
            throws IOException {
        ConsensusOptions options = context.options();
        Clock clock = context.clock();
        LocalState state = new LocalState(
                context.store(),
                context.progress(),
                context.state().snapshots(),
                context.calls()::clusterId,
                context.directory().copySources(),
                context.install()::ofReceived);
        OutgoingTransfers outgoing = TransferComponents.outgoing(state, context.raft(), clock);
        SnapshotComponents snapshots = resources.push(new SnapshotComponents(
                options,
                state,
                outgoing,
                context.raft(),
                context.id(),
                health,
                proposals,
                context.metrics(),
                context.failStop(),
                clock,
                context.backgroundScheduler("snapshotter")));
        TransferComponents transfers = resources.push(new TransferComponents(
                options,
                state,
                context.directory().incoming(),
                context.raft(),
                context.network(),
                outgoing,
                snapshots.snapshotter(),
                context.metrics(),
                context.failStop(),
                clock));
        DiskPressure pressure = new DiskPressure(context.id(), context.raft(), inSync, context.controlCalls(), clock);
        DiskWatch disk = resources.push(new DiskWatch(
                options.disk(),
                options.dataDir(),
                DirectoryDisk.of(options.dataDir()),
                new EarlyPurge(
                        snapshots.control()::create,
                        () -> context.store().cluster().lastEntry().index(),
                        clock),
                pressure::update,
                context.failStop(),
                clock,
                new PooledScheduler("disk-watch")));
        context.serve(CallCase.DISK, pressure);
        return new StorageComponents(snapshots, transfers, disk, pressure);
    }

    /** Starts taking snapshots and monitoring the disk. Call once the Raft log exists. */
    void start() {
        snapshots.start();
        transfers.fetcher().start();
        disk.start();
    }

    /** Returns whether replication to this peer is suspended, for a snapshot transfer or for lack of disk space. */
    boolean isCutOff() {
        return transfers.fetcher().inProgress() || pressure.rejectsEntries();
    }
}
