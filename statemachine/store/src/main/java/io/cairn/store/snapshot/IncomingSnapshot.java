package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.IncomingFiles;
import io.cairn.common.snapshot.IncomingFiles.FileCheck;
import io.cairn.common.snapshot.IncomingFiles.Missing;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.Generations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from another peer into a directory outside that of {@link SnapshotStore}. {@link IncomingFiles}
 * writes and verifies the files. Until all are verified, the manifest has a temporary name, so the directory cannot be
 * mistaken for a snapshot. Identical files from an earlier transfer or a local snapshot are reused. Not thread-safe.
 */
public final class IncomingSnapshot implements AutoCloseable {
    /** Name of the manifest as long as the files are not verified. */
    private static final String UNVERIFIED = "manifest.incoming";

    private static final Set<String> EXPECTED_NAMES = Set.of(UNVERIFIED, Manifest.NAME, Manifest.FILES);

    private final Path directory;
    private final Path files;
    private final Manifest manifest;

    private final IncomingFiles incoming;

    private IncomingSnapshot(
            Path directory, Manifest manifest, FileCheck blocks, TaskGroup tasks, Set<FileSum> intact) {
        this.directory = directory;
        this.files = directory.resolve(Manifest.FILES);
        this.manifest = manifest;
        this.incoming = new IncomingFiles(files, manifest, blocks, tasks, intact);
    }

    /** The ID of the last entry in the directory's partial snapshot; null if it is not known. */
    public static @Nullable EntryId partialPosition(Path directory) throws IOException {
        Manifest earlier = earlier(directory);
        return earlier == null ? null : EntryId.lastOf(earlier.info());
    }

    /**
     * Deletes a partial or finished snapshot. The manifest is deleted first, so that a crash cannot leave a snapshot
     * without its files.
     */
    public static void discard(Path directory) throws IOException {
        DurableFiles.delete(directory.resolve(Manifest.NAME));
        DurableFiles.sync(directory);
        DurableFiles.delete(directory);
    }

    /**
     * Starts or resumes a transfer. If the previous transfer was for another snapshot, the complete or partial files
     * that both share are kept.
     *
     * @param directory created if necessary, along with its parent
     * @param tasks a new task group, which runs the blocking verification of each complete file
     * @param intact see {@link IncomingFiles#IncomingFiles}
     * @throws IOException also if the directory contains unrelated files
     */
    public static IncomingSnapshot begin(
            Path directory, Manifest manifest, FileCheck blocks, TaskGroup tasks, Set<FileSum> intact)
            throws IOException {
        IncomingSnapshot snapshot = new IncomingSnapshot(directory, manifest, blocks, tasks, intact);
        intact.removeIf(file -> !manifest.lists(file));
        DurableFiles.createDirectories(directory);
        snapshot.requireOnlySnapshotFiles();
        if (!snapshot.resumes()) {
            snapshot.startOver();
        }
        snapshot.removeExtra();
        snapshot.incoming.scan();
        return snapshot;
    }

    /** See {@link IncomingFiles#nextMissing}. */
    public @Nullable Missing nextMissing(long requested, int maxBytes) {
        return incoming.nextMissing(requested, maxBytes);
    }

    /** See {@link IncomingFiles#write}. */
    public void write(String file, long at, ByteBuffer data) throws IOException {
        incoming.write(file, at, data);
        CrashPoint.INSTALL_PART_WRITTEN.reached();
    }

    /**
     * Returns the number of bytes that no longer need fetching. The number decreases when a file turns out to be
     * corrupt.
     */
    public long bytesReceived() {
        return incoming.bytesReceived();
    }

    public long bytesTotal() {
        return manifest.bytes();
    }

    /** Returns the total size of the files that are verified and durable. Thread-safe. */
    public long bytesVerified() {
        return incoming.bytesVerified();
    }

    /** See {@link IncomingFiles#awaitVerified}. */
    public boolean awaitVerified(Duration timeout) throws IOException {
        return incoming.awaitVerified(timeout);
    }

    /**
     * Turns the directory into a snapshot that can be installed in the store or passed to {@link SnapshotStore#publish},
     * and returns it.
     *
     * @throws CorruptSnapshotException as {@link #awaitVerified} does
     * @throws IllegalStateException if a file is incomplete or not verified yet
     */
    public Path finish() throws IOException {
        if (!awaitVerified(Duration.ZERO)) {
            throw new IllegalStateException("the files in " + files + " are still being verified");
        }
        DurableFiles.sync(files);
        CrashPoint.INSTALL_VERIFIED.reached();
        // The next snapshot reuses the checksum of a file only if that file is older than its manifest, so the manifest
        // is written again.
        DurableFiles.write(directory.resolve(UNVERIFIED), manifest.encode());
        DurableFiles.rename(directory.resolve(UNVERIFIED), directory.resolve(Manifest.NAME));
        CrashPoint.INSTALL_RENAMED.reached();
        DurableFiles.sync(directory);
        CrashPoint.INSTALL_FINISHED.reached();
        return directory;
    }

    @Override
    public void close() throws IOException {
        incoming.close();
    }

    private void requireOnlySnapshotFiles() throws IOException {
        for (String name : DurableFiles.names(directory)) {
            if (!EXPECTED_NAMES.contains(name)) {
                throw new IOException(directory + " is not a directory of an incoming snapshot: it has " + name);
            }
        }
    }

    /**
     * Returns whether the directory holds a transfer of the same snapshot. A finished transfer is also resumed, and
     * must then be verified again.
     */
    private boolean resumes() throws IOException {
        Path unverified = directory.resolve(UNVERIFIED);
        if (hasSameManifest(directory.resolve(Manifest.NAME))) {
            DurableFiles.rename(directory.resolve(Manifest.NAME), unverified);
            return true;
        }
        return hasSameManifest(unverified);
    }

    private boolean hasSameManifest(Path file) throws IOException {
        try {
            return Manifest.read(file).equals(manifest);
        } catch (CorruptSnapshotException e) {
            return false; // The manifest is missing, or was torn by a crash.
        }
    }

    /**
     * Starts the transfer of a different snapshot. A complete or partial file is kept if both manifests list it with
     * the same name, size and checksum.
     */
    private void startOver() throws IOException {
        Manifest earlier = earlier(directory);
        // The manifests are deleted first, so that a crash cannot leave a manifest next to another snapshot's files.
        DurableFiles.delete(directory.resolve(Manifest.NAME));
        DurableFiles.delete(directory.resolve(UNVERIFIED));
        DurableFiles.sync(directory);
        if (DurableFiles.exists(files)) {
            for (String name : DurableFiles.names(files)) {
                FileSum known = earlier == null ? null : earlier.file(name);
                if (known == null || !known.equals(manifest.file(name))) {
                    DurableFiles.delete(files.resolve(name));
                }
            }
        } else {
            Files.createDirectory(files);
        }
        manifest.write(directory.resolve(UNVERIFIED));
        DurableFiles.sync(directory);
        CrashPoint.INSTALL_BEGUN.reached();
    }

    /** Returns the manifest of the previous transfer; null if unknown. */
    private static @Nullable Manifest earlier(Path directory) throws IOException {
        for (String name : List.of(UNVERIFIED, Manifest.NAME)) {
            try {
                return Manifest.read(directory.resolve(name));
            } catch (CorruptSnapshotException e) {
                // The manifest is missing, or was torn by a crash.
            }
        }
        return null;
    }

    /**
     * Hard-links missing files from a snapshot on the same file system, which the caller must keep pinned. Only
     * RocksDB's immutable files are linked. A link that turns out to be corrupt is deleted, and the file is fetched.
     */
    void linkFrom(Snapshot local, boolean trusted) throws IOException {
        try {

            for (FileSum file : manifest.files()) {
                if (Generations.isImmutable(file.name()) && local.manifest().lists(file)) {
                    incoming.link(local.files(), file, trusted);
                }
            }
        } finally {
            incoming.scan();
        }
    }

    /** Deletes files that are unlisted or longer than the manifest says; {@link #write} cannot have produced them. */
    private void removeExtra() throws IOException {
        if (!DurableFiles.exists(files)) {
            Files.createDirectory(files);
        }
        for (String name : DurableFiles.names(files)) {
            FileSum file = manifest.file(name);
            BasicFileAttributes found = DurableFiles.attributes(files.resolve(name));
            if (file == null || !found.isRegularFile() || found.size() > file.size()) {
                DurableFiles.delete(files.resolve(name));
            }
        }
    }
}
