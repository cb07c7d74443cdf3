package io.cairn.common.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Verifies and syncs {@link IncomingFiles} on other threads, each as soon as it is complete. Not thread-safe. */
final class FileVerifier {
    /** Where a complete file came from, which determines the checks that it still needs. */
    enum Origin {
        /** The file was written without interruption, and has already matched its checksum. */
        STREAMED,
        /** At least a part of the file is from an earlier attempt, which a crash may have corrupted. */
        RESUMED,
        /**
         * The file is a link to an identical file of a local snapshot or an earlier backup, which may have been
         * corrupted since.
         */
        LINKED
    }

    private final Path files;
    private final IncomingFiles.FileCheck blocks;
    private final TaskGroup tasks;
    private final Set<FileSum> intact;

    /** The files that are being verified or were verified. Bounded by the manifest. */
    private final Set<FileSum> submitted = new LinkedHashSet<>();

    private final Map<FileSum, CorruptSnapshotException> corrupt = new ConcurrentHashMap<>();

    private final AtomicLong verifiedBytes = new AtomicLong();

    FileVerifier(Path files, IncomingFiles.FileCheck blocks, TaskGroup tasks, Set<FileSum> intact) {
        this.intact = intact;
        this.files = files;
        this.blocks = blocks;
        this.tasks = tasks;
    }

    /** Does nothing if the file was already submitted. */
    void submit(FileSum file, Origin origin) {
        if (!submitted.add(file)) {
            return;
        }
        if (intact.contains(file)) {
            verifiedBytes.addAndGet(file.size());
        } else {
            tasks.submit(() -> run(file, origin));
        }
    }

    /** Records a file that did not match its checksum as it was written. */
    void reject(FileSum file, CorruptSnapshotException mismatch) {
        submitted.add(file);
        corrupt.put(file, mismatch);
    }

    private void run(FileSum file, Origin origin) throws IOException {
        try {
            verify(file, origin);
            intact.add(file);
            verifiedBytes.addAndGet(file.size());
        } catch (CorruptSnapshotException e) {
            corrupt.put(file, e);
        }
    }

    private void verify(FileSum file, Origin origin) throws IOException {
        Path path = files.resolve(file.name());
        if (origin == Origin.LINKED) {
            verifyLink(file);
        } else if (origin == Origin.RESUMED) {
            Verification.file(files, file);
        }
        if (origin != Origin.LINKED) {
            blocks.verify(path);
        }
        try {
            DurableFiles.sync(path);
        } catch (IOException e) {
            // Delete the file so that it is fetched again. After a failed fsync, Linux would report a second fsync as
            // successful without writing the file.
            DurableFiles.delete(path);
            throw e;
        }
    }

    /** An unreadable link counts as corrupt, because the file can still be fetched from the sender. */
    private void verifyLink(FileSum file) throws CorruptSnapshotException {
        try {
            Verification.file(files, file);
        } catch (CorruptSnapshotException e) {
            throw e;
        } catch (IOException e) {
            throw new CorruptSnapshotException(file.name(), "cannot be read: " + e.getMessage(), e);
        }
    }

    long verifiedBytes() {
        return verifiedBytes.get();
    }

    /** Throws the failure of a verification, if there was one other than a checksum mismatch. */
    void requireNoFailure() throws IOException {
        tasks.requireNoFailure();
    }

    /** Returns whether all submitted files were verified or found corrupt within the timeout. */
    boolean await(Duration timeout) throws IOException {
        return tasks.await(timeout);
    }

    /**
     * Returns the errors of the files that were found corrupt, and forgets those files, so that they can be submitted
     * again.
     */
    List<CorruptSnapshotException> takeCorrupt() {
        List<FileSum> found = submitted.stream().filter(corrupt::containsKey).toList();
        found.forEach(submitted::remove);
        return found.stream().map(corrupt::remove).toList();
    }

    /** Skips the files that are still waiting. */
    void cancel() {
        tasks.close();
    }
}
