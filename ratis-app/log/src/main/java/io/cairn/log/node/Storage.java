package io.cairn.log.node;

import io.cairn.common.CloseStack;
import io.cairn.log.LogOptions;
import io.cairn.log.disk.DiskPressure;
import io.cairn.log.disk.DiskWatch;
import io.cairn.log.disk.TransferSpace;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.snapshot.Snapshotting;
import java.io.IOException;

/** What keeps a peer's disk from filling up: its snapshots, and its reactions to low free space. */
record Storage(Snapshotting snapshots, DiskWatch disk, DiskPressure pressure) {

    static Storage open(Core core, CloseStack resources) throws IOException {
        LogOptions options = core.options();
        Snapshotting.Storage files = new Snapshotting.Storage(
                core.store(),
                core.progress(),
                core.state().snapshots(),
                core.directory().incoming(),
                TransferSpace.of(options.disk(), options.dataDir())::bytes);
        Snapshotting snapshots = resources.push(new Snapshotting(
                options, files, core.log(), core.network(), core.metrics(), core.failStop(), core.clock()));
        DiskWatch disk = resources.push(new DiskWatch(
                options.disk(),
                options.dataDir(),
                snapshots.snapshotter(),
                () -> core.store().published().index(),
                core.failStop()));
        DiskPressure pressure =
                new DiskPressure(core.id(), disk::space, core.log(), core.calls(), options.electionTimeoutMax());
        core.serve(CallCase.DISK, pressure);
        return new Storage(snapshots, disk, pressure);
    }

    /** Call once the log exists. */
    void start() {
        snapshots.snapshotter().start();
        disk.start(pressure::poll);
    }

    /** Whether replication to this peer is suspended, for a snapshot transfer or for lack of disk space. */
    boolean isCutOff() {
        return snapshots.fetcher().inProgress() || pressure.takesNoEntries();
    }
}
