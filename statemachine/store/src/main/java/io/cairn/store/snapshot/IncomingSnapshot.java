package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.Generations;
import io.cairn.store.snapshot.FileVerifier.Origin;
import io.cairn.store.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from another peer into a directory outside that of {@link SnapshotStore}. Files are written
 * sequentially, so their sizes show what is missing, even after a crash. Each file is checksummed as it is written,
 * and then verified and synced on another thread while the next files arrive. Until all are verified, the manifest has a temporary name, so the directory cannot be mistaken for a snapshot. Identical files from an
 * earlier transfer or a local snapshot are reused. Not thread-safe.
 */
public final class IncomingSnapshot implements AutoCloseable {
    /** Name of the manifest as long as the files are not verified. */
    private static final String UNVERIFIED = "manifest.incoming";

    private static final Set<String> EXPECTED_NAMES = Set.of(UNVERIFIED, Manifest.NAME, Snapshot.FILES);

    private final Path directory;
    private final Path files;
    private final Manifest manifest;

    private final FileVerifier verifier;

    /** The files that are not complete, in the order in which they are fetched. Only the first is being written. */
    private final Deque<PartialFile> partial = new ArrayDeque<>();

    /** The checksum of what was written to the first of them through {@link #channel}. */
    private final CRC32C sum = new CRC32C();

    private long received;
    private @Nullable FileChannel channel;

    private IncomingSnapshot(Path directory, Manifest manifest, FileCheck blocks, TaskGroup tasks) {
        this.directory = directory;
        this.files = directory.resolve(Snapshot.FILES);
        this.manifest = manifest;
        this.verifier = new FileVerifier(files, blocks, tasks);
    }

    private static final class PartialFile {
        private final FileSum expected;

        /** Whether all of the file passes through this object, so that it can be checksummed on the way. */
        private final boolean streamed;

        private long size;

        PartialFile(FileSum expected, long size) {
            this.expected = expected;
            this.streamed = size == 0;
            this.size = size;
        }

        long missing() {
            return expected.size() - size;
        }
    }

    /** Verifies the internal checksums of a complete file. Thread-safe. */
    @FunctionalInterface
    public interface FileCheck {
        /** Whatever this throws ends the transfer, and is thrown by the next call to the {@link IncomingSnapshot}. */
        void verify(Path file) throws IOException;
    }

    /** The next chunk to fetch. */
    public record Missing(String file, long offset, int length) {}

    /** The ID of the last entry in the directory's partial snapshot; null if it is not known. */
    public static @Nullable EntryId partialPosition(Path directory) throws IOException {
        Manifest earlier = earlier(directory);
        return earlier == null ? null : earlier.info().lastEntry();
    }

    /** Deletes a partial or finished snapshot. The manifest goes first, so that a crash cannot leave a snapshot without its files. */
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
     * @param tasks a new group, which runs the verification of complete files, which blocks
     * @throws IOException also if the directory contains unrelated files
     */
    public static IncomingSnapshot begin(Path directory, Manifest manifest, FileCheck blocks, TaskGroup tasks)
            throws IOException {
        IncomingSnapshot incoming = new IncomingSnapshot(directory, manifest, blocks, tasks);
        DurableFiles.createDirectories(directory);
        incoming.requireOnlySnapshotFiles();
        if (!incoming.resumes()) {
            incoming.startOver();
        }
        incoming.removeExtra();
        incoming.scan();
        return incoming;
    }

    /**
     * @param requested the missing bytes to skip, because they were already requested
     * @param maxBytes the maximum length of the chunk; at least 1
     * @return the next chunk to fetch; null if nothing else is missing
     */
    public @Nullable Missing nextMissing(long requested, int maxBytes) {
        if (maxBytes < 1) {
            throw new IllegalArgumentException("at most " + maxBytes + " bytes");
        }
        long skip = requested;
        for (PartialFile file : partial) {
            if (skip < file.missing()) {
                return new Missing(
                        file.expected.name(), file.size + skip, (int) Math.min(maxBytes, file.missing() - skip));
            }
            skip -= file.missing();
        }
        return null;
    }

    /**
     * Writes the first missing chunk, or a prefix of it, and consumes the buffer.
     *
     * @throws IllegalArgumentException for any other data; nothing was written
     * @throws IOException if the write fails, in which case the same chunk is still missing, or if an earlier file could not be verified
     */
    public void write(String file, long at, ByteBuffer data) throws IOException {
        int length = data.remaining();
        if (length == 0 || !new Missing(file, at, length).equals(nextMissing(0, length))) {
            throw new IllegalArgumentException(length + " bytes at " + at + " are not the next missing chunk");
        }
        verifier.requireNoFailure();
        if (channel == null) {
            channel = FileChannel.open(files.resolve(file), StandardOpenOption.WRITE);
        }
        for (ByteBuffer rest = data.slice(); rest.hasRemaining(); ) {
            channel.write(rest, at + rest.position());
        }
        sum.update(data);
        PartialFile written = partial.getFirst();
        written.size += length;
        received += length;
        CrashPoint.INSTALL_PART_WRITTEN.reached();
        if (written.missing() == 0) {
            complete(partial.removeFirst());
        }
    }

    private void complete(PartialFile file) throws IOException {
        int checksum = (int) sum.getValue();
        closeFile();
        try {
            if (file.streamed) {
                Verification.compare(file.expected, checksum);
            }
            verifier.submit(file.expected, file.streamed ? Origin.STREAMED : Origin.RESUMED);
        } catch (CorruptSnapshotException mismatch) {
            verifier.reject(file.expected, mismatch);
        }
    }

    /** Bytes that no longer need fetching; decreases when a file turns out to be corrupt. */
    public long bytesReceived() {
        return received;
    }

    public long bytesTotal() {
        return manifest.bytes();
    }

    /** Bytes of the files that are verified and durable. Thread-safe. */
    public long bytesVerified() {
        return verifier.verifiedBytes();
    }

    /**
     * Waits until all files are verified and durable. Call once nothing is missing.
     *
     * @return false if that takes longer than the timeout
     * @throws CorruptSnapshotException if files do not match the manifest; it names the first, and all of them were deleted and are missing again
     */
    public boolean awaitVerified(Duration timeout) throws IOException {
        if (!partial.isEmpty()) {
            throw new IllegalStateException(partial.getFirst().expected.name() + " is not complete");
        }
        if (!verifier.await(timeout)) {
            return false;
        }
        List<CorruptSnapshotException> corrupt = verifier.takeCorrupt();
        if (corrupt.isEmpty()) {
            return true;
        }
        for (CorruptSnapshotException file : corrupt) {
            DurableFiles.delete(files.resolve(file.file()));
        }
        scan();
        corrupt.stream().skip(1).forEach(corrupt.get(0)::addSuppressed);
        throw corrupt.get(0);
    }

    /**
     * Turns the directory into a snapshot that can be installed in the store or passed to {@link SnapshotStore#adopt}, and returns it.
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
        // The next snapshot reuses the checksum of a file only if that file is older than its manifest, so write it
        // again.
        DurableFiles.write(directory.resolve(UNVERIFIED), manifest.encode());
        DurableFiles.rename(directory.resolve(UNVERIFIED), directory.resolve(Manifest.NAME));
        CrashPoint.INSTALL_RENAMED.reached();
        DurableFiles.sync(directory);
        CrashPoint.INSTALL_FINISHED.reached();
        return directory;
    }

    @Override
    public void close() throws IOException {
        verifier.cancel();
        closeFile();
    }

    private void closeFile() throws IOException {
        sum.reset();
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    private void requireOnlySnapshotFiles() throws IOException {
        for (String name : DurableFiles.names(directory)) {
            if (!EXPECTED_NAMES.contains(name)) {
                throw new IOException(directory + " is not a directory of an incoming snapshot: it has " + name);
            }
        }
    }

    /**
     * Whether the directory holds a transfer of the same snapshot. A finished transfer is also resumed, and must then
     * be verified again.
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

    /** Keeps files, even partial ones, listed with the same name, size and checksum; they are verified again. */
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

    /** The manifest of the previous transfer; null if unknown. */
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
    void linkFrom(Snapshot local) throws IOException {
        try {
            Set<FileSum> offered = new HashSet<>(local.manifest().files());
            for (FileSum file : manifest.files()) {
                if (Generations.isImmutable(file.name()) && offered.contains(file)) {
                    linkIfMissing(local.files(), file);
                }
            }
        } finally {
            scan();
        }
    }

    private void linkIfMissing(Path from, FileSum file) throws IOException {
        Path target = files.resolve(file.name());
        if (DurableFiles.exists(target) && DurableFiles.attributes(target).size() == file.size()) {
            return;
        }
        try {
            Verification.size(from, file);
        } catch (CorruptSnapshotException e) {
            return; // The local copy is corrupt, so the file must be fetched.
        }
        DurableFiles.delete(target);
        Files.createLink(target, from.resolve(file.name()));
        verifier.submit(file, Origin.LINKED);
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

    /** Finds out from the files' sizes what is missing, and has the complete files verified. */
    private void scan() throws IOException {
        closeFile();
        partial.clear();
        received = 0;
        for (FileSum file : manifest.files()) {
            Path path = files.resolve(file.name());
            if (!DurableFiles.exists(path)) {
                Files.createFile(path);
            }
            long size = DurableFiles.attributes(path).size();
            received += size;
            if (size < file.size()) {
                partial.add(new PartialFile(file, size));
            } else {
                verifier.submit(file, Origin.RESUMED);
            }
        }
    }
}
