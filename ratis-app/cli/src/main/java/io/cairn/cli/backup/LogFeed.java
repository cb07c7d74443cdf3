package io.cairn.cli.backup;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.shipping.ShippedFile;
import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.text.CliException;
import io.cairn.common.concurrent.DaemonThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Streams the files of a plan to the process that replays them, so that the log is never on the local disk. */
record LogFeed(LogArchive log, RestorePlan plan) implements StoreProcess.Input {
    /** Most files are small, so a store's latency would set the pace. So many full ones fit into a small heap. */
    private static final int READ_AHEAD = 4;

    @Override
    public void writeTo(OutputStream out) throws IOException, InterruptedException {
        ExecutorService readers = Executors.newFixedThreadPool(READ_AHEAD, DaemonThreads.named("log-reader"));
        try {
            Iterator<ShippedFile> unread = plan.files().iterator();
            Queue<Future<CommittedEntries>> reads = new ArrayDeque<>();
            for (int i = 0; i < plan.files().size(); i++) {
                while (reads.size() < READ_AHEAD && unread.hasNext()) {
                    ShippedFile file = unread.next();
                    reads.add(readers.submit(() -> log.read(file)));
                }
                await(reads.remove(), i).writeDelimitedTo(out);
                out.flush();
            }
        } finally {
            readers.shutdownNow();
        }
    }

    /** The store gives each read a deadline. */
    private CommittedEntries await(Future<CommittedEntries> read, int number) throws InterruptedException {
        try {
            return read.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LogArchive.DamagedLogException damage) {
                mark(plan.files().get(number));
                throw new CliException(damage.getMessage() + ". Nothing was restored; "
                        + plan.limit(number).advice());
            }
            throw new CliException(
                    e.getCause() instanceof IOException failure
                            ? CliException.describe(failure)
                            : String.valueOf(e.getCause()));
        }
    }

    /** So that listings show the gap, and the next restore takes another file with these entries if there is one. */
    private void mark(ShippedFile file) {
        try {
            log.markDamaged(file);
        } catch (IOException readOnly) {
            // A restore needs no right to write.
        }
    }
}
