package io.cairn.common;

import io.cairn.common.concurrent.DaemonThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Fsyncs files on a thread of its own, so that the disk writes one file while the caller produces the next. Not thread-safe. */
public final class BackgroundSync implements AutoCloseable {
    /** The caller waits at this many unsynced files, so that its progress reflects what is on disk. */
    private static final int PENDING_MAX = 16;

    /** The longest wait for one file. Beyond this time, the disk is assumed to hang. */
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(10);

    private final ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThreads.named("cairn-sync"));
    private final Deque<Future<?>> pending = new ArrayDeque<>();

    /**
     * Begins to sync a complete file.
     *
     * @throws IOException if the sync of an earlier file has failed
     */
    public void sync(Path file) throws IOException {
        if (pending.size() == PENDING_MAX) {
            awaitOldest();
        }
        pending.add(thread.submit(() -> {
            DurableFiles.sync(file);
            return file;
        }));
    }

    /** Blocks until all files are durable. */
    public void await() throws IOException {
        while (!pending.isEmpty()) {
            awaitOldest();
        }
    }

    private void awaitOldest() throws IOException {
        try {
            pending.remove().get(SYNC_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("a file was not synced within " + SYNC_TIMEOUT.toMinutes() + " minutes", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while syncing files");
        }
    }

    /** Abandons the files that are not synced yet. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
