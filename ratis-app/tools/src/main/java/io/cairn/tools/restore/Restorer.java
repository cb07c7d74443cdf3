package io.cairn.tools.restore;

import io.cairn.server.etcd.snapshotfile.SnapshotReader;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.BackupText;
import io.cairn.tools.storage.RestoreSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Creates the data directories of a new cluster from a backup and the archive after it. The peers form the cluster when
 * they first start on those directories. Thread-safe.
 */
public final class Restorer {
    private final Staging staging;
    private final ToolListener listener;

    /** @param replayedTo the time of the last replayed entry; empty if the backup was restored without the archive */
    public record Result(List<RestoredMember> members, Optional<Instant> replayedTo) {}

    public Restorer(Staging staging, ToolListener listener) {
        this.staging = staging;
        this.listener = listener;
    }

    /** Creates a restorer that uses the default staging directory and reports nothing. */
    public Restorer() {
        this(Staging.inCache(), ToolListener.NONE);
    }

    /**
     * Fills all of the cluster's directories or none, and verifies each. Blocks.
     *
     * @param source {@code s3://BUCKET/PREFIX} or a directory of backups, a single backup, a snapshot file of Cairn or
     *     etcd, or the data directory of a stopped etcd
     * @throws ToolException if a directory is not empty, the source is corrupt, or the replay needs another state
     *     machine
     * @throws IOException if the source cannot be read or does not cover the point in time, or a directory cannot be
     *     written
     */
    public Result restore(String source, NewCluster cluster, RestoreOptions options) throws IOException {
        Optional<BackupAddress> address = BackupAddress.parse(source);
        if (address.isEmpty()) {
            if (options.at().isPresent()) {
                throw ToolException.badArguments(
                        "--at needs a location with backups, and " + source + " is not such a location");
            }
            return new Run(cluster, options, 0).copy(source);
        }
        try (BackupStore store = BackupStore.open(address.get().location())) {
            RestorePlanner planner = RestorePlanner.of(store, address.get());
            Run run = new Run(cluster, options, planner.highestArchivedRevision());
            if (options.at().isEmpty() && address.get().backup().isPresent()) {
                planner.archiveLeftOut().ifPresent(listener::warn);
                return run.copy(source);
            }
            List<RestorePlan> plans = options.at().isEmpty()
                    ? List.of(planner.latest())
                    : planner.to(options.at().get());
            return plans.get(0).files().isEmpty()
                            && options.at().filter(PointInTime::needsReplay).isEmpty()
                    ? run.copy(address.get().of(plans.get(0).backup()))
                    : run.replay(new Replayer(store, address.get(), staging, options, listener), plans);
        }
    }

    private final class Run {
        private final NewCluster cluster;
        private final RestoreOptions options;
        private final long archivedRevision;

        Run(NewCluster cluster, RestoreOptions options, long archivedRevision) {
            this.cluster = cluster;
            this.options = options;
            this.archivedRevision = archivedRevision;
        }

        Result copy(String backup) throws IOException {
            return staging.local(backup, found -> {
                listener.info("restoring " + found.path().getFileName());
                BackupText.warnIfStale(found.path(), listener);
                var reading = new SnapshotReader.Options(options.checkHash(), cluster.continuesHistory());
                try (NewDataDirectories members = NewDataDirectories.open(cluster, listener);
                        RestoreInput input = RestoreInput.open(found.path(), members.workspace(), reading, listener)) {
                    return new Result(
                            members.fill(
                                    input,
                                    highestRevision(found),
                                    options.machine().runsKeptCode()),
                            Optional.empty());
                }
            });
        }

        Result replay(Replayer replayer, List<RestorePlan> plans) throws IOException {
            try (NewDataDirectories members = NewDataDirectories.open(cluster, listener)) {
                Path scratch = members.workspace().resolveSibling("replay");
                if (options.at().orElse(null) instanceof PointInTime.Position position) {
                    new PositionCheck(position, replayer, scratch).requireUnambiguous(plans);
                }
                return replayer.replay(plans, scratch, (found, state) -> {
                    List<RestoredMember> restored = members.fill(
                            state, highestRevision(found), options.machine().runsKeptCode());
                    listener.info("replayed the Raft log of cluster " + Long.toHexString(state.clusterId())
                            + " up to revision " + state.revision() + " at " + state.time());
                    if (options.at().orElse(null) instanceof PointInTime.Revision && state.hasLogs()) {
                        listener.warn(
                                "records have no revisions, so those that were appended after that revision and before"
                                        + " the next are left out. To keep them, name a time or LOG@POSITION");
                    }
                    return new Result(restored, Optional.of(state.time()));
                });
            }
        }

        private long highestRevision(RestoreSource found) {
            return Math.max(found.highestRevision(), archivedRevision);
        }
    }
}
