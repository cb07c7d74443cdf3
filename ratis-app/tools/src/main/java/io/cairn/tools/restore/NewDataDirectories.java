package io.cairn.tools.restore;

import io.cairn.client.admin.Backups;
import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.restore.RestoreTarget;
import io.cairn.consensus.restore.RestoredData;
import io.cairn.consensus.restore.RestoredData.Contents;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.logs.Overdue;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.MachineCode;
import io.cairn.store.offline.Inspection;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.snapshot.FileCopy;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Fills the data directories of a new cluster with a store's files. Fills all directories or none, because a member
 * would wait forever for the missing members. The peers form the cluster when they first start.
 */
final class NewDataDirectories implements AutoCloseable {
    private final NewCluster cluster;
    private final ToolListener listener;
    private final Map<String, RestoreTarget> targets = new LinkedHashMap<>();

    /** Syncs the other copies in the background while the first copy is verified. */
    private final TaskGroup syncs = TaskGroup.onOwnThread("cairn-sync");

    private NewDataDirectories(NewCluster cluster, ToolListener listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    /** Locks the directories. Closing leaves them as they were, unless {@link #fill} succeeded. */
    static NewDataDirectories open(NewCluster cluster, ToolListener listener) throws IOException {
        requireEmpty(cluster);
        NewDataDirectories members = new NewDataDirectories(cluster, listener);
        try {
            for (Map.Entry<String, Path> member : cluster.directories().entrySet()) {
                members.targets.put(member.getKey(), RestoreTarget.open(member.getValue()));
            }
            return members;
        } catch (StartRefusedException e) {
            members.close();
            throw new ToolException(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    /** @throws ToolException if a directory holds data */
    static void requireEmpty(NewCluster cluster) throws IOException {
        for (Path directory : cluster.directories().values()) {
            try {
                RestoreTarget.requireEmpty(directory);
            } catch (StartRefusedException e) {
                throw new ToolException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Returns an unused path inside a data directory, next to which temporary files may be created. */
    Path workspace() {
        return targets.values().iterator().next().store();
    }

    /**
     * Copies the source into each directory.
     *
     * @param highestRevision the highest revision of the backups in the same location as the source; 0 if there are
     *     none
     * @param runsKeptCode see {@link ReplayMachine#runsKeptCode}
     */
    List<RestoredMember> fill(StoreFiles source, long highestRevision, boolean runsKeptCode) throws IOException {
        List<FileSum> copied = copy(source);
        CrashPoint.RESTORE_COPIED.reached();
        // All copies were written from the same bytes, so only the first is read back.
        listener.progress("verifying the copy", 0, 1);
        source.verifyCopy(copied, workspace());
        restoreMachine(workspace(), runsKeptCode);
        listener.progress("hashing the data", 0, 1);
        Contents contents = contents(source.clusterId(), View::stateHash);
        CrashPoint.RESTORE_VERIFIED.reached();
        listener.progress("waiting for the disk", 0, 1);
        syncs.finish();
        for (Path store : stores().subList(1, targets.size())) {
            restoreMachine(store, runsKeptCode);
        }
        return complete(contents, copied, highestRevision);
    }

    /**
     * Gives the files of a snapshot on the same file system to the only member, without reading them. It has no other member to
     * compare a hash with, so its hash is 0.
     */
    List<RestoredMember> adopt(Snapshot source) throws IOException {
        StoreSeeder.link(source.files(), workspace());
        restoreMachine(workspace(), true);
        return complete(
                contents(source.manifest().info().clusterId(), _ -> 0),
                source.manifest().files(),
                0);
    }

    private List<RestoredMember> complete(Contents contents, List<FileSum> copied, long highestRevision)
            throws IOException {
        RestoredData data = new RestoredData(
                contents,
                new RestoredData.Options(
                        new TreeMap<>(cluster.addresses()), cluster.bumpRevision(), cluster.markCompacted()),
                highestRevision);
        finish(data, copied);
        targets.values().forEach(RestoreTarget::keep);
        return cluster.directories().entrySet().stream()
                .map(member -> new RestoredMember(
                        member.getKey(),
                        member.getValue(),
                        data.contents().revision(),
                        data.contents().hash()))
                .toList();
    }

    /**
     * Writes the metadata of each directory. The identity files are written last, so that a restore that is killed
     * before that step can be repeated.
     */
    private void finish(RestoredData data, List<FileSum> copied) throws IOException {
        for (RestoreTarget target : targets.values()) {
            target.describe(data, copied);
            CrashPoint.RESTORE_DESCRIBED.reached();
        }
        for (Map.Entry<String, RestoreTarget> member : targets.entrySet()) {
            member.getValue().finish(member.getKey(), cluster.token(), data);
        }
    }

    private List<Path> stores() {
        return targets.values().stream().map(RestoreTarget::store).toList();
    }

    private List<FileSum> copy(StoreFiles source) throws IOException {
        long total = DurableFiles.totalSize(source.files());
        String step = "restoring the directory of " + String.join(", ", targets.keySet());
        try (TaskGroup firstSyncs = TaskGroup.onOwnThread("cairn-sync-first")) {
            List<FileSum> copied = StoreSeeder.copy(source.files(), stores(), new FileCopy.Listener() {
                @Override
                public void progress(long bytes) {
                    listener.progress(step, bytes, total);
                }

                @Override
                public void written(Path file) throws IOException {
                    TaskGroup group = file.startsWith(workspace()) ? firstSyncs : syncs;
                    group.requireNoFailure();
                    group.submit(() -> DurableFiles.sync(file));
                }
            });
            // Finish syncing the first copy before it is opened, because RocksDB may then replace its files.
            firstSyncs.finish();
            return copied;
        }
    }

    private static void restoreMachine(Path store, boolean runsKeptCode) throws IOException {
        DurableFiles.sync(Inspection.live(store));
        StoreSeeder.restoreMachine(store, runsKeptCode);
    }

    private Contents contents(long clusterId, ToIntFunction<View> hash) throws IOException {
        try (Store store = Store.open(workspace(), StoreOptions.DEFAULTS);
                View view = store.view()) {
            warnOfUserData(view);
            warnOfInactiveMachine(view.machineState());
            return new Contents(clusterId, view.lastEntry().index(), view.revision(), hash.applyAsInt(view));
        }
    }

    private void warnOfUserData(View view) {
        if (view.usage().logs() > 0) {
            listener.warn("logs continue from the restored state: later positions are reused, but sequence numbers are"
                    + " not. Subscribers fail, and consumers must acquire their cursors again");
        }
        if (view.usage().timers() > 0) {
            listener.warn("timers continue from the restored state: timers that fired later fire again");
        }
        Overdue overdue = view.logs().overdue(Math.max(view.timeMillis(), System.currentTimeMillis()));
        if (overdue.records() > 0 || overdue.timers() > 0) {
            listener.warn(new Backups.Overdue(
                                    overdue.records() > 0,
                                    overdue.timers() > 0,
                                    overdue.logs(),
                                    overdue.records(),
                                    overdue.timers(),
                                    overdue.names())
                            .describe()
                    + ". The new cluster pauses them until you run `cairn backup overdue --release`");
        } else if (view.usage().timers() > 0
                || view.usage().logs() > 0
                || view.logs().delayedCount() > 0) {
            listener.info(
                    "no record or timer is overdue; if one is when the peers start, `cairn backup overdue` shows it");
        }
    }

    private void warnOfInactiveMachine(MachineState state) {
        if (state.source() == MachineState.Source.RESTORED) {
            MachineCode code = state.kept().get(0).code();
            listener.warn("the backup has the state machine " + code.name()
                    + ", which does not run yet. Start all peers with your own file as --state-machine; or, if you"
                    + " trust the backup, run its jar with `cairn machine activate "
                    + MachineCode.abbreviate(code.checksum()) + "`");
        }
        if (state.suspension() != null) {
            listener.warn(
                    "the state machine is suspended in the restored state; see `cairn machine status` once the peers"
                            + " run");
        }
    }

    @Override
    public void close() throws IOException {
        syncs.close();
        for (RestoreTarget target : targets.values()) {
            target.close();
        }
    }
}
