package io.cairn.tools.restore;

import io.cairn.common.DurableFiles;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.store.Store;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.RestoreSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Builds the state of a point in time from a backup and the archive after it. Thread-safe. */
record Replayer(
        BackupStore store, BackupAddress address, Staging staging, RestoreOptions options, ToolListener listener) {
    /** Uses a replayed state, which is deleted afterwards. */
    interface Use<T> {
        T apply(RestoreSource backup, ReplayedState state) throws IOException;
    }

    /**
     * Replays the first of the plans that passes through the point in time.
     *
     * @param plans the plans to try. There are several only if the point in time is a log position, because the end of
     *     a backup's logs is unknown until the backup is opened
     * @param scratch a working directory that does not exist yet
     */
    <T> T replay(List<RestorePlan> plans, Path scratch, Use<T> use) throws IOException {
        for (RestorePlan plan : plans) {
            try {
                return replay(
                        plan,
                        scratch,
                        files -> new ArchiveReplay(
                                files,
                                plan.files().size(),
                                options.at(),
                                options.checkHash(),
                                ArchiveReplay.Observer.NONE),
                        use);
            } catch (ArchiveReplay.MissedException missed) {
                listener.info(plan.backup().name() + " " + missed.getMessage());
            } finally {
                DurableFiles.delete(scratch);
            }
        }
        throw missed(options.at().orElseThrow(), address);
    }

    /** Replays a whole plan, only to pass each of its states to the observer. */
    void observe(RestorePlan plan, Path scratch, Consumer<Store> observer) throws IOException {
        try {
            replay(
                    plan,
                    scratch,
                    files -> new ArchiveReplay(files, plan.files().size(), Optional.empty(), false, observer::accept),
                    (backup, state) -> state);
        } finally {
            DurableFiles.delete(scratch);
        }
    }

    private <T> T replay(RestorePlan plan, Path scratch, Function<ArchiveReader, ArchiveReplay> replay, Use<T> use)
            throws IOException {
        Function<ReplayDriver.History, ReplayDriver> code = options.machine().drivers();
        return staging.local(address.of(plan.backup()), found -> {
            listener.info("reading " + found.path().getFileName() + " and the archive after it");
            try (ArchiveReader files = new ArchiveReader(store.archive(plan.clusterId()), plan);
                    SavedBackup saved = SavedBackup.of(found.path())) {
                ArchiveReplay archive = replay.apply(files);
                return use.apply(found, ReplayedState.of(saved, archive, code, scratch, listener));
            }
        });
    }

    static ToolException missed(PointInTime point, BackupAddress address) {
        return new ToolException(point + " cannot be restored: no archive in " + address.location()
                + (point instanceof PointInTime.Index ? " has that entry" : " has the append of that record"));
    }
}
