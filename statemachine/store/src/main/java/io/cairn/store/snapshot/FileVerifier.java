package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.store.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Verifies and syncs the files of an {@link IncomingSnapshot} on other threads, each as soon as it is complete. One thread calls it. */
final class FileVerifier {
    /** Where a complete file came from, which determines what is still unknown about it. */
    enum Origin {
        /** It was written in one go, and has already matched its checksum. */
        STREAMED,
        /** At least a part is from an earlier attempt, which a crash may have damaged. */
        RESUMED,
        /** It is a link to an identical file of a local snapshot, which may have been damaged since. */
        LINKED
    }

    private final Path files;
    private final IncomingSnapshot.FileCheck blocks;
    private final Executor executor;

    /** The files that are being verified or were verified. Bounded by the manifest. */
    private final Map<FileSum, CompletableFuture<Void>> results = new LinkedHashMap<>();

    private final AtomicLong verifiedBytes = new AtomicLong();

    /** The first failure that fetching the file again would not overcome. */
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    FileVerifier(Path files, IncomingSnapshot.FileCheck blocks, Executor executor) {
        this.files = files;
        this.blocks = blocks;
        this.executor = executor;
    }

    /** Does nothing if the file was already submitted. */
    void submit(FileSum file, Origin origin) {
        if (!results.containsKey(file)) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            results.put(file, result);
            executor.execute(() -> run(file, origin, result));
        }
    }

    /** Records a file that did not match its checksum as it was written. */
    void reject(FileSum file, CorruptSnapshotException mismatch) {
        results.put(file, CompletableFuture.failedFuture(mismatch));
    }

    private void run(FileSum file, Origin origin, CompletableFuture<Void> result) {
        try {
            if (!failure.isDone()) {
                verify(file, origin);
                verifiedBytes.addAndGet(file.size());
                result.complete(null);
            }
        } catch (CorruptSnapshotException e) {
            result.completeExceptionally(e);
        } catch (IOException | RuntimeException | Error e) {
            failure.completeExceptionally(e);
        }
    }

    private void verify(FileSum file, Origin origin) throws IOException {
        Path path = files.resolve(file.name());
        if (origin != Origin.STREAMED) {
            Verification.file(files, file);
        }
        if (origin != Origin.LINKED) {
            blocks.verify(path);
        }
        try {
            DurableFiles.sync(path);
        } catch (IOException e) {
            // After a failed fsync, Linux would report a second one as successful without writing the file.
            DurableFiles.delete(path);
            throw e;
        }
    }

    long verifiedBytes() {
        return verifiedBytes.get();
    }

    /** Throws the failure of a verification, if there was one other than a checksum mismatch. */
    void requireNoFailure() throws IOException {
        if (failure.isDone()) {
            await(Duration.ZERO);
        }
    }

    /** Returns whether all submitted files were verified or found corrupt within the timeout. */
    boolean await(Duration timeout) throws IOException {
        CompletableFuture<?> all = CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                .exceptionally(corrupt -> null);
        try {
            CompletableFuture.anyOf(failure, all).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while verifying " + files);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        }
    }

    /** Returns the errors of the files that were found corrupt, and forgets those files, so that they can be submitted again. */
    List<CorruptSnapshotException> takeCorrupt() {
        List<CorruptSnapshotException> corrupt = results.values().stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .map(result -> (CorruptSnapshotException)
                        result.handle((done, error) -> error).join())
                .toList();
        results.values().removeIf(CompletableFuture::isCompletedExceptionally);
        return corrupt;
    }

    /** Skips the files that are still waiting. */
    void cancel() {
        failure.completeExceptionally(new IOException("the transfer was closed"));
    }
}
