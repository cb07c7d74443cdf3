package io.cairn.server.integrity;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.Requester;
import io.cairn.protocol.CheckProgressResponse;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.View;
import io.cairn.store.cluster.ReportCheck;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.CheckStatus.Report;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.StatePart;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this peer's part of a full integrity check. A Raft log entry starts each check, and the worker reports its
 * result through the Raft log. Thread-safe.
 */
final class CheckWorker implements Consensus.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckWorker.class);

    /**
     * How long to keep trying to report: enough for several elections. After that, the check is incomplete and is
     * repeated.
     */
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(1);

    /**
     * How long to keep trying to report corruption. A corrupt peer informs the other members if it can, but must stop
     * in any case.
     */
    private static final Duration CORRUPTION_REPORT_TIMEOUT = Duration.ofSeconds(2);

    /** The pause between two attempts to propose a report. */
    private static final Duration REPORT_PAUSE = Duration.ofMillis(200);

    /** How long to wait for a cancelled check to stop. The check first finishes the table that it is reading. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final ReplicatedStore replicated;
    private final long ownId;
    private final UnrepairedCorruption corruption;
    private final Clock clock;

    /** Runs the checks. Its queue stays short, because each check cancels the previous one. */
    private final ExecutorService thread = DaemonThreads.pool("check-reader", 1, new LinkedBlockingQueue<>());

    private volatile @Nullable Job job;

    /**
     * This peer's work on one check.
     *
     * @param ended completes with the reason why this peer no longer works on the check
     */
    private record Job(LocalCheck check, CompletableFuture<String> ended) {}

    CheckWorker(ReplicatedStore replicated, UnrepairedCorruption corruption, Clock clock) {
        this.replicated = replicated;
        this.ownId = replicated.consensus().replica().memberId();
        this.corruption = corruption;
        this.clock = clock;
    }

    @Override
    public void applied(long index, List<BatchResult> batches) {
        if (replicated.store().status().checks().index() == index) {
            begin(index);
        }
    }

    /**
     * Pins the current state and starts checking it. This method runs on the apply thread, so the store is still at the
     * check's entry, unless that entry is being replayed onto a later state.
     */
    private synchronized void begin(long index) {
        cancel("a newer check has begun");
        View view = replicated.store().view();
        if (view.lastEntry().index() != index || thread.isShutdown()) {
            view.close();
            return;
        }
        Job next = new Job(
                new LocalCheck(view, replicated.store(), replicated.consensus().snapshots(), clock),
                new CompletableFuture<>());
        job = next;
        thread.execute(() -> next.ended().complete(run(next.check())));
    }

    @Override
    public void installed() {
        cancel("it has installed a snapshot");
    }

    private void cancel(String reason) {
        Job current = job;
        if (current != null) {
            current.check().cancel(reason);
        }
    }

    /**
     * Cancels the running check if the Raft log already has this peer's report on it. This happens when a restarted
     * peer begins the check again while it replays the Raft log.
     */
    void dropIfReported() {
        Job current = job;
        if (current != null && isReported(current.check()) && !current.check().isRead()) {
            cancel("it reported before it restarted");
        }
    }

    private boolean isReported(LocalCheck check) {
        CheckStatus status = replicated.store().status().checks();
        return status.index() == check.index() && status.report(ownId).isPresent();
    }

    private String run(LocalCheck check) {
        try {
            LocalCheck.Reading reading = check.read();
            List<String> replaced = reading.replacedSnapshots();
            String note = replaced.isEmpty() ? "" : "replaced the corrupt " + String.join(", ", replaced);
            Report report = new Report(ownId, false, reading.hash(), note);
            StatePart part = reading.part();
            if (!part.isLast()) {
                return report(check, new ReportCheck(check.index(), report, part.next(), part.bytes()), REPORT_TIMEOUT);
            }
            corruption.clear();
            LOG.info(
                    "checked all data; its hash after entry {} is {}",
                    check.index(),
                    HexFormat.of().toHexDigits(reading.hash()));
            return report(check, new ReportCheck(check.index(), report), REPORT_TIMEOUT);
        } catch (FaultException fault) {
            String what = "the full check found: " + fault.getMessage();
            LOG.error(what);
            Report report = new Report(ownId, true, 0, String.valueOf(fault.getMessage()));
            report(check, new ReportCheck(check.index(), report), CORRUPTION_REPORT_TIMEOUT);
            corruption.readFailed(what, fault);
            return what;
        } catch (RuntimeException e) {
            if (!check.isCancelled()) {
                LOG.warn("aborted the check of entry {}: {}", check.index(), e.toString());
            }
            return "it gave up: " + e.getMessage();
        }
    }

    private String report(LocalCheck check, ReportCheck report, Duration timeout) {
        long deadline = clock.nanoTime() + timeout.toNanos();
        try {
            while (!check.isCancelled() && clock.nanoTime() - deadline < 0) {
                if (tryPropose(report, deadline - clock.nanoTime())) {
                    return "it has reported";
                }
                clock.sleep(REPORT_PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "it could not write its report to the Raft log";
    }

    private boolean tryPropose(ReportCheck command, long timeoutNanos) throws InterruptedException {
        try {
            replicated.propose(command, Requester.CLUSTER).get(timeoutNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /**
     * Returns whether this peer's report on a check describes its current store, and not a store that has since been
     * replaced.
     */
    boolean isReportCurrent(CheckStatus status) {
        Job current = job;
        Integer reported = status.hashes().get(ownId);
        return current != null
                && current.check().index() == status.index()
                && !current.check().isCancelled()
                && reported != null
                && current.check().found(reported);
    }

    CheckProgressResponse progress(long index) {
        Job current = job;
        CheckProgressResponse.Builder progress = CheckProgressResponse.newBuilder();
        if (current == null || current.check().index() != index) {
            return progress.setActivity(
                            replicated.store().status().checks().index() < index
                                    ? "it has not applied the check's entry yet"
                                    : "it has restarted or installed a snapshot since the check began")
                    .build();
        }
        return progress.setWorking(!current.ended().isDone())
                .setActivity(current.ended().getNow(current.check().activity()))
                .setReadBytes(current.check().readBytes())
                .build();
    }

    /** Cancels the running check and waits briefly for it, because it keeps the store's files open. */
    @Override
    public void close() {
        synchronized (this) {
            cancel("it is stopping");
            thread.shutdown();
        }
        Job last = job;
        if (last != null) {
            last.check().awaitRead(STOP_TIMEOUT);
        }
    }
}
