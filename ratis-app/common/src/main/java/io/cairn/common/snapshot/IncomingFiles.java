package io.cairn.common.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.PrivateFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.FileVerifier.Origin;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Receives the files that a manifest lists into a directory, in the order of the manifest. Files are written
 * sequentially, so their sizes show what is missing, even after a crash. Each file is checksummed as it is written, and
 * is then verified and synced on another thread while the next files arrive. The caller syncs the directory. Not
 * thread-safe.
 */
public final class IncomingFiles implements AutoCloseable {
    private final Path files;
    private final Manifest manifest;
    private final FileVerifier verifier;
    private final Set<FileSum> intact;

    /** The files that are not complete, in the order in which they are fetched. Only the first is being written. */
    private final Deque<PartialFile> partial = new ArrayDeque<>();

    /** The checksum of what was written to the first incomplete file through {@link #channel}. */
    private final CRC32C sum = new CRC32C();

    private long received;
    private @Nullable FileChannel channel;

    /**
     * Does not touch the directory. Call {@link #scan} before the first write.
     *
     * @param tasks a new group, which runs the blocking verification of complete files
     * @param intact the files in the directory that are verified and durable, and are not read again. This class keeps the
     *     set up to date from several threads, so that a later attempt can continue with it
     */
    public IncomingFiles(Path files, Manifest manifest, FileCheck blocks, TaskGroup tasks, Set<FileSum> intact) {
        this.intact = intact;
        this.files = files;
        this.manifest = manifest;
        this.verifier = new FileVerifier(files, blocks, tasks, intact);
    }

    private static final class PartialFile {
        private final FileSum expected;

        /** Whether this attempt writes the file from its first byte, and can therefore checksum it while writing. */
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
        /**
         * Verifies the file. An exception aborts the transfer, and is rethrown by the next call to the
         * {@link IncomingFiles}.
         */
        void verify(Path file) throws IOException;
    }

    /** The next chunk to fetch. */
    public record Missing(String file, long offset, int length) {}

    /**
     * Hard-links a file from a directory on the same file system, unless the file is already complete. Call
     * {@link #scan} after the last link.
     *
     * @param trusted false to verify the link on another thread
     * @return false if the file in that directory is gone or has another size, so that it must be fetched
     */
    public boolean link(Path from, FileSum file, boolean trusted) throws IOException {
        Path target = files.resolve(file.name());
        if (DurableFiles.exists(target) && DurableFiles.attributes(target).size() == file.size()) {
            return true;
        }
        try {
            Verification.size(from, file);
            intact.remove(file);
            DurableFiles.delete(target);
            Files.createLink(target, from.resolve(file.name()));
        } catch (CorruptSnapshotException | NoSuchFileException unusable) {
            return false;
        }
        if (trusted) {
            intact.add(file);
        }
        verifier.submit(file, Origin.LINKED);
        return true;
    }

    /** Determines from the sizes of the files what is missing, and starts to verify the complete files. */
    public void scan() throws IOException {
        closeFile();
        partial.clear();
        received = 0;
        for (FileSum file : manifest.files()) {
            Path path = files.resolve(file.name());
            if (!DurableFiles.exists(path)) {
                PrivateFiles.createFile(path);
            }
            long size = DurableFiles.attributes(path).size();
            received += size;
            if (size < file.size()) {
                intact.remove(file);
                partial.add(new PartialFile(file, size));
            } else {
                verifier.submit(file, Origin.RESUMED);
            }
        }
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
     * @throws IOException if the write fails, in which case the same chunk is still missing, or if an earlier file
     *     could not be verified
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

    /**
     * Returns the number of bytes that no longer need fetching. The number decreases when a file turns out to be
     * corrupt.
     */
    public long bytesReceived() {
        return received;
    }

    /** Returns the total size of the files that are verified and durable. Thread-safe. */
    public long bytesVerified() {
        return verifier.verifiedBytes();
    }

    /**
     * Waits until all files are verified and durable. Call once nothing is missing.
     *
     * @return false if that takes longer than the timeout
     * @throws CorruptSnapshotException if files do not match the manifest; it names the first file and has a suppressed
     *     exception for each other file. All of them were deleted and are missing again
     */
    public boolean awaitVerified(Duration timeout) throws IOException {
        if (!partial.isEmpty()) {
            throw new IllegalStateException(partial.getFirst().expected.name() + " is not complete");
        }
        if (!verifier.await(timeout)) {
            return false;
        }
        List<CorruptSnapshotException> corrupt = takeCorrupt();
        if (corrupt.isEmpty()) {
            return true;
        }
        corrupt.stream().skip(1).forEach(corrupt.get(0)::addSuppressed);
        throw corrupt.get(0);
    }

    /**
     * Returns an error for each file that was found corrupt, and deletes those files, so that they are missing again.
     * Call once the task group has finished.
     */
    public List<CorruptSnapshotException> takeCorrupt() throws IOException {
        List<CorruptSnapshotException> corrupt = verifier.takeCorrupt();
        for (CorruptSnapshotException file : corrupt) {
            DurableFiles.delete(files.resolve(file.file()));
        }
        if (!corrupt.isEmpty()) {
            scan();
        }
        return corrupt;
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
}
