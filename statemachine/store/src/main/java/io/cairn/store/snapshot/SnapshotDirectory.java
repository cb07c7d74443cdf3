package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.snapshot.SnapshotStore.CheckpointSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The directory that holds the snapshots. A complete snapshot is named {@code <term>_<index>}. The suffix {@code .tmp}
 * marks a partly written or partly deleted snapshot or a {@link SpareDirectory}, and {@code .corrupt} marks a quarantined one. Other names are
 * ignored. Not thread-safe.
 */
final class SnapshotDirectory {
    private static final String TMP = ".tmp";
    private static final String CORRUPT = ".corrupt";

    /**
     * The maximum number of quarantined snapshots that are kept. It is enough for diagnosis, and more snapshots would
     * hold disk space for files that the store dropped long ago.
     */
    private static final int MAX_QUARANTINED = 2;

    private static final Pattern SNAPSHOT = Pattern.compile("\\d{19}_\\d{19}");

    private final Path dir;

    /** The database that each snapshot was linked from, if this process created the snapshot. */
    private final Map<Path, Checkpoint.Origin> origins = new HashMap<>();

    private @Nullable SpareDirectory spare;

    SnapshotDirectory(Path dir) {
        this.dir = dir;
    }

    /**
     * Passes the readable snapshots to the consumer, quarantines the unreadable snapshots, and returns their errors.
     */
    List<CorruptSnapshotException> open(Consumer<Snapshot> found) throws IOException {
        DurableFiles.createDirectories(dir);
        removeTemporary();
        List<CorruptSnapshotException> problems = new ArrayList<>();
        for (String name : DurableFiles.names(dir)) {
            Path directory = dir.resolve(name);
            if (SNAPSHOT.matcher(name).matches() && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                try {
                    found.accept(load(directory, name));
                } catch (CorruptSnapshotException e) {
                    problems.add(new CorruptSnapshotException(e.file(), e.reason() + ", in " + directory, e));
                    quarantine(directory);
                }
            }
        }
        return List.copyOf(problems);
    }

    private static Snapshot load(Path directory, String name) throws IOException {
        Manifest manifest = Manifest.read(directory.resolve(Manifest.NAME));
        EntryId entryId = EntryId.lastOf(manifest.info());
        if (!name.equals(name(entryId))) {
            throw new CorruptSnapshotException(
                    Manifest.NAME, "has position " + entryId + ", which does not match its directory's name");
        }
        Verification.shape(directory, manifest);
        return new Snapshot(directory, manifest);
    }

    @Nullable
    Snapshot create(SnapshotInfo info, CheckpointSource source, Checksums sums, BooleanSupplier abort)
            throws IOException {
        recreate();
        try (TemporaryDirectory tmp = new TemporaryDirectory(dir.resolve(name(EntryId.lastOf(info)) + TMP))) {
            SpareDirectory reused =
                    spare != null && Files.isDirectory(spare.path().resolve(Manifest.FILES)) ? spare : null;
            spare = null;
            DurableFiles.delete(tmp.path);
            Checkpoint checkpoint = reused == null
                    ? new Checkpoint(Files.createDirectory(tmp.path).resolve(Manifest.FILES))
                    : reused.moveTo(tmp.path);
            CrashPoint.SNAPSHOT_BEGUN.reached();
            source.update(checkpoint);
            CrashPoint.SNAPSHOT_LINKED.reached();
            if (reused != null) {
                CrashPoint.SNAPSHOT_RELINKED.reached();
            }
            Manifest manifest = manifest(info, checkpoint, sums, reused == null ? List.of() : reused.links());
            complete(tmp.path, manifest);
            if (abort.getAsBoolean()) {
                return null;
            }
            Snapshot created = publish(tmp.path, manifest);
            Checkpoint.Origin origin = checkpoint.origin();
            if (origin != null) {
                origins.put(created.directory(), origin);
            }
            return created;
        }
    }

    /** The directory may have been deleted under the running peer. */
    private void recreate() throws IOException {
        if (!Files.isDirectory(dir)) {
            DurableFiles.createDirectories(dir);
        }
    }

    /** Deletes the spare directory, so that the next snapshot starts from an empty one. */
    void dropSpare() throws IOException {
        SpareDirectory dropped = spare;
        spare = null;
        if (dropped != null) {
            DurableFiles.delete(dropped.path());
        }
    }

    /**
     * The directory of a snapshot that is being written. It is deleted on close, unless {@link #publish} has renamed
     * it.
     */
    private record TemporaryDirectory(Path path) implements Closeable {
        @Override
        public void close() throws IOException {
            DurableFiles.delete(path);
        }
    }

    /** Writes the manifest last, so that its presence implies that all files are durable. */
    private static void complete(Path tmp, Manifest manifest) throws IOException {
        DurableFiles.sync(tmp.resolve(Manifest.FILES));
        CrashPoint.SNAPSHOT_SYNCED.reached();
        manifest.write(tmp.resolve(Manifest.NAME));
        DurableFiles.sync(tmp);
        CrashPoint.SNAPSHOT_LISTED.reached();
    }

    private static Manifest manifest(SnapshotInfo info, Checkpoint files, Checksums sums, List<FileSum> linked)
            throws IOException {
        try {
            return new Manifest(info, sums.syncAndChecksum(files, linked));
        } catch (IllegalArgumentException e) {
            throw new IOException("the written files are not a valid snapshot: " + e.getMessage(), e);
        }
    }

    /**
     * Gives a complete, durable directory its final name, the term and index of its last entry. Rolls back if the
     * rename cannot be fsynced.
     */
    Snapshot publish(Path complete, Manifest manifest) throws IOException {
        Path directory = dir.resolve(name(EntryId.lastOf(manifest.info())));
        recreate();
        DurableFiles.rename(complete, directory);
        CrashPoint.SNAPSHOT_RENAMED.reached();
        try {
            DurableFiles.sync(dir);
        } catch (IOException e) {
            try {
                DurableFiles.rename(directory, complete);
            } catch (IOException rollback) {
                e.addSuppressed(rollback);
            }
            throw e;
        }
        CrashPoint.SNAPSHOT_DURABLE.reached();
        return new Snapshot(directory, manifest);
    }

    /**
     * Deletes snapshots, and keeps one of their directories as the spare. Each snapshot is first renamed durably, so that a crash cannot leave a snapshot that lacks
     * files.
     */
    void delete(List<Snapshot> snapshots, @Nullable Snapshot newest) throws IOException {
        for (Snapshot snapshot : snapshots) {
            DurableFiles.rename(snapshot.directory(), temporary(snapshot));
        }
        CrashPoint.RETIRE_RENAMED.reached();
        DurableFiles.sync(dir);
        for (Snapshot snapshot : snapshots) {
            Checkpoint.Origin origin = origins.remove(snapshot.directory());
            // Only a store that writes checkpoints can take over a directory.
            if (spare == null && newest != null && origins.containsKey(newest.directory())) {
                spare = SpareDirectory.of(temporary(snapshot), snapshot.manifest(), newest, origin);
            }
        }
        removeTemporary();
        CrashPoint.RETIRED.reached();
    }

    private Path temporary(Snapshot snapshot) {
        return dir.resolve(snapshot.directory().getFileName() + TMP);
    }

    void quarantine(Path directory) throws IOException {
        origins.remove(directory);
        dropSpare();
        Path aside = dir.resolve(directory.getFileName() + CORRUPT);
        DurableFiles.delete(aside);
        DurableFiles.rename(directory, aside);
        DurableFiles.sync(dir);
        List<Path> all = quarantined();
        for (Path oldest : all.subList(0, Math.max(0, all.size() - MAX_QUARANTINED))) {
            DurableFiles.delete(oldest);
        }
    }

    /** Returns the directories of the quarantined snapshots, oldest first. */
    List<Path> quarantined() throws IOException {
        return DurableFiles.list(dir).stream()
                .filter(entry -> entry.toString().endsWith(CORRUPT))
                .toList();
    }

    private void removeTemporary() throws IOException {
        for (String name : DurableFiles.names(dir)) {
            if (name.endsWith(TMP) && (spare == null || !spare.path().endsWith(name))) {
                DurableFiles.delete(dir.resolve(name));
            }
        }
    }

    /** Returns a snapshot's directory name, zero-padded so that names sort by term and index. */
    private static String name(EntryId entryId) {
        return String.format(Locale.ROOT, "%019d_%019d", entryId.term(), entryId.index());
    }
}
