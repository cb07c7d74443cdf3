package io.cairn.log.node;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.ThreadScheduler;
import io.cairn.log.LogOptions;
import io.cairn.log.disk.DiskPressure;
import io.cairn.log.disk.DiskWatch;
import io.cairn.log.disk.EarlyPurge;
import io.cairn.log.disk.FreeSpace.DirectoryDisk;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.snapshot.LocalState;
import io.cairn.log.snapshot.Snapshotting;
import java.io.IOException;

/** What keeps a peer's disk from filling up: its snapshots, and its reactions to low free space. */
record Storage(Snapshotting snapshots, DiskWatch disk, DiskPressure pressure) {

    static Storage open(Core core, CloseStack resources) throws IOException {
        LogOptions options = core.options();
        Clock clock = core.clock();
        LocalState state = new LocalState(
                core.store(),
                core.progress(),
                core.state().snapshots(),
                core.calls()::clusterId,
                core.directory().provenance(),
                core.install()::ofReceived);
        Snapshotting snapshots = resources.push(new Snapshotting(
                options,
                state,
                core.directory().incoming(),
                core.log(),
                core.network(),
                core.metrics(),
                core.failStop(),
                clock));
        DiskPressure pressure =
                new DiskPressure(core.id(), core.log(), core.calls(), options.electionTimeoutMax(), clock);
        DiskWatch disk = resources.push(new DiskWatch(
                options.disk(),
                options.dataDir(),
                DirectoryDisk.of(options.dataDir()),
                new EarlyPurge(
                        snapshots.control()::create,
                        () -> core.store().published().index(),
                        clock),
                pressure::update,
                core.failStop(),
                clock,
                new ThreadScheduler("disk-watch")));
        core.serve(CallCase.DISK, pressure);
        return new Storage(snapshots, disk, pressure);
    }

    /** Call once the log exists. */
    void start() {
        snapshots.start();
        disk.start();
    }

    /** Whether replication to this peer is suspended, for a snapshot transfer or for lack of disk space. */
    boolean isCutOff() {
        return snapshots.fetcher().inProgress() || pressure.rejectsEntries();
    }
}
