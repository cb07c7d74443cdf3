package io.cairn.tools.restore;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.archive.ArchiveFile;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.Archive;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Reads the archive files of a plan into memory ahead of their replay, so that the archive is never stored on the local
 * disk. Not thread-safe.
 */
final class ArchiveReader implements ArchiveReplay.Source, AutoCloseable {
    /**
     * The number of files read in parallel. Most files are small, so the latency of the backup storage would otherwise
     * limit the speed. This many full-size files fit into a small heap.
     */
    private static final int READ_AHEAD = 4;

    private final Archive archive;
    private final RestorePlan plan;
    private final ExecutorService readers = Executors.newFixedThreadPool(READ_AHEAD, DaemonThreads.named("log-reader"));
    private final Queue<Future<CommittedEntries>> reads = new ArrayDeque<>();
    private int taken;

    ArchiveReader(Archive archive, RestorePlan plan) {
        this.archive = archive;
        this.plan = plan;
    }

    /** Waits for the next file. Needs no deadline, because each read from S3 has its own timeout. */
    @Override
    public CommittedEntries next() throws IOException {
        while (reads.size() < READ_AHEAD && taken + reads.size() < plan.files().size()) {
            ArchiveFile file = plan.files().get(taken + reads.size());
            reads.add(readers.submit(() -> archive.read(file)));
        }
        int number = taken++;
        try {
            return reads.remove().get();
        } catch (ExecutionException e) {
            throw failure(Objects.requireNonNullElse(e.getCause(), e), number);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading the archive");
        }
    }

    private ToolException failure(Throwable cause, int number) {
        if (cause instanceof Archive.CorruptArchiveException corruption) {
            mark(plan.files().get(number));
            return new ToolException(
                    corruption.getMessage() + ". Nothing was restored; "
                            + plan.limit(number).advice(),
                    cause);
        }
        return new ToolException(
                cause instanceof IOException io ? ToolException.describe(io) : cause.toString(), cause);
    }

    /**
     * Marks a file as corrupt, so that listings show the gap and the next restore uses another file with the same
     * entries, if there is one.
     */
    private void mark(ArchiveFile file) {
        try {
            archive.markCorrupt(file);
        } catch (IOException readOnly) {
            // A restore must work without permission to write.
        }
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
