package io.cairn.client;

import io.cairn.client.CairnException.Kind;
import io.cairn.common.Preview;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A background thread that processes the records of a {@link Cursor} in order.
 * {@link LogSource#consume(String, RecordHandler)} starts a consumer. Thread-safe.
 *
 * <pre>{@code
 * CursorConsumer billing = client.logs("order/")
 *         .consume("billing", order -> List.of(Op.append("invoices", invoiceFor(order))));
 * }</pre>
 *
 * <p>The operations that the handler returns take effect exactly once, because they are committed together with the
 * cursor. The handler itself may run more than once for a record. For side effects outside Cairn, use
 * {@link LogRecord#sequence} as an idempotency key.
 *
 * <ul>
 *   <li>If the handler throws, or the cluster rejects its operations, the consumer retries the record with a backoff.
 *       After {@link ConsumerOptions#maxAttempts} attempts, it appends the record to the dead-letter log as a
 *       {@link DeadLetter} and continues with the next record.
 *   <li>The consumer logs failures that the record did not cause, and retries without limit. Examples are an outage, a
 *       full quota, a suspended state machine, a missing permission, and records that were trimmed before the cursor
 *       reached them.
 *   <li>If several consumers use the same cursor, the consumer that starts last acquires it, and the others become
 *       standbys. A standby takes over if records are pending and nothing is committed for
 *       {@link ConsumerOptions#takeoverTimeout}. If the cursor is reset, its consumer also becomes a standby and
 *       resumes under this rule.
 * </ul>
 *
 * <p>The thread keeps the JVM running until the consumer or its client is closed, or the cursor is deleted.
 */
@Preview
public final class CursorConsumer implements AutoCloseable {
    private static final Logger LOG = System.getLogger(CursorConsumer.class.getName());

    /** How long closing waits for the handler before interrupting it. This equals the grace period of Kubernetes. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** How many times a standby polls the cursor within its takeover timeout. */
    private static final int POLLS_PER_TAKEOVER = 10;

    /** Bounds the search through the causes of an exception, which can form a cycle. */
    private static final int CAUSES_MAX = 32;

    /** The kinds of commit failure that are attributed to the operations that the handler returned. */
    private static final Set<Kind> RECORD_FAILURES = EnumSet.of(
            Kind.REJECTED,
            Kind.MACHINE_FAILED,
            Kind.WRONG_POSITION,
            Kind.INVALID_REQUEST,
            Kind.TOO_LARGE,
            Kind.NOT_FOUND,
            Kind.COMPACTED,
            Kind.FUTURE_REVISION);

    /**
     * The kinds of failure that count as an outage, rather than as a problem with the record, if the handler's own
     * calls to the cluster throw them. Transient failures also count as an outage.
     */
    private static final Set<Kind> OUTAGES =
            EnumSet.of(Kind.NO_SPACE, Kind.CORRUPT, Kind.FAILED_PRECONDITION, Kind.PERMISSION_DENIED);

    /** A handler that processes one record at a time. */
    @FunctionalInterface
    public interface RecordHandler {
        /**
         * Processes a record, and returns the operations to commit together with the cursor. The list may be empty. The
         * operations take effect before the handler receives the next record.
         */
        List<Op> handle(LogRecord record) throws Exception;
    }

    /** A handler that processes the available records in batches of up to {@link ConsumerOptions#batchSize}. */
    @FunctionalInterface
    public interface BatchHandler {
        /**
         * Processes a batch, and returns the operations to commit together with the cursor. If a batch fails, the
         * consumer passes its records to the handler again, one record per batch.
         */
        List<Op> handle(List<LogRecord> records) throws Exception;
    }

    private final LogSource source;
    private final String name;
    private final ConsumerOptions options;
    private final String deadLetterLog;
    private final boolean batches;
    private final BatchHandler handler;
    private final Thread thread;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile @Nullable Cursor current;
    private volatile Runnable ended = () -> {};

    // This field and the following fields are used only by the consumer's thread.
    private long failingSequence;
    private int attempts;
    private int outages;
    private boolean hasAcquired;
    private long committedNanos;

    /**
     * The current takeover timeout. It doubles whenever a commit is fenced, so that two consumers with a slow handler
     * do not keep taking the cursor from each other.
     */
    private Duration takeoverTimeout;

    CursorConsumer(LogSource source, String name, ConsumerOptions options, boolean batches, BatchHandler handler) {
        this.source = source;
        this.name = name;
        this.options = options;
        this.deadLetterLog = options.deadLetterLogOf(name);
        this.batches = batches;
        this.handler = handler;
        this.takeoverTimeout = options.takeoverTimeout;
        if (source.includes(deadLetterLog) && options.maxAttempts != Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "the consumer " + name + " would consume its own dead-letter log " + deadLetterLog);
        }
        this.thread = new Thread(this::run, "cairn-consumer-" + name);
    }

    void start(Runnable whenEnded) {
        ended = whenEnded;
        thread.setDaemon(false);
        thread.start();
    }

    /** Returns whether this consumer owns the cursor, as far as it knows. Returns false for a standby. */
    public boolean isActive() {
        return current != null;
    }

    /**
     * Returns a future that completes when the consumer has stopped. The future fails if the cursor was deleted or has
     * an invalid name, or if the handler ran out of memory.
     */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    private void run() {
        try {
            while (!isStopping()) {
                acquireAndConsume();
            }
            ended.run();
            stopped.complete(null);
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "the consumer " + name + " has stopped", e);
            ended.run();
            stopped.completeExceptionally(e);
        }
    }

    /**
     * Acquires the cursor and processes its records. This method runs again after a recoverable failure, because
     * acquiring the cursor resolves a commit whose outcome is unknown.
     */
    private void acquireAndConsume() {
        try {
            consume();
        } catch (InterruptedException e) {
            stopping.countDown();
        } catch (CairnException e) {
            if (e.kind() == Kind.NOT_FOUND || e.kind() == Kind.INVALID_REQUEST || e.kind() == Kind.UNIMPLEMENTED) {
                throw e;
            }
            if (e.kind() == Kind.FENCED) {
                enterStandby();
            } else if (!isStopping()) {
                LOG.log(Level.WARNING, "the consumer " + name + " encountered an error, and will retry: " + e);
                pause(options.backoff(++outages));
            }
        }
    }

    private void consume() throws InterruptedException {
        // Acquiring would recreate a deleted cursor, and all records would take effect a second time.
        if (hasAcquired && source.cursorInfo(name).isEmpty()) {
            throw deleted();
        }
        try (Cursor cursor = source.cursor(name)) {
            hasAcquired = true;
            current = cursor;
            while (!isStopping()) {
                List<LogRecord> records = new ArrayList<>(List.of(cursor.next()));
                while (records.size() < options.batchSize
                        && cursor.poll(Duration.ZERO).map(records::add).isPresent()) {
                    // Takes the records that have already arrived.
                }
                if (!batches || records.size() == 1 || attempt(cursor, records, true) != null) {
                    processEach(cursor, records);
                }
            }
        } finally {
            current = null;
        }
    }

    private void processEach(Cursor cursor, List<LogRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            LogRecord record = records.get(i);
            // A record without operations needs no commit of its own, except for the last record. If the commit of the
            // whole batch has failed, the cursor rejects later commits until that record is committed.
            process(cursor, record, i == records.size() - 1);
            if (isStopping()) {
                return;
            }
        }
    }

    private void process(Cursor cursor, LogRecord record, boolean last) {
        attempts = record.sequence() == failingSequence ? attempts : 0;
        for (Throwable failure = attempt(cursor, List.of(record), last);
                failure != null && !isStopping();
                failure = attempt(cursor, List.of(record), true)) {
            failingSequence = record.sequence();
            attempts = Math.min(attempts + 1, Integer.MAX_VALUE - 1);
            if (attempts >= options.maxAttempts) {
                commitDeadLetter(cursor, record, failure);
                return;
            }
            LOG.log(
                    Level.WARNING,
                    "the consumer " + name + " failed on " + describe(record) + ", attempt " + attempts + ": "
                            + failure);
            if (!pause(options.backoff(attempts))) {
                return;
            }
            if (cursor.isFenced()) {
                throw new CairnException(
                        Kind.FENCED,
                        CairnException.Applied.NO,
                        "the cursor was acquired by another consumer, or reset",
                        null);
            }
        }
    }

    /**
     * Passes the records to the handler and commits its operations. Returns null on success, or the failure if the
     * records caused it.
     *
     * @param mustCommit whether to move the cursor even if there are no operations
     * @throws CairnException for a failure that the records did not cause
     */
    private @Nullable Throwable attempt(Cursor cursor, List<LogRecord> records, boolean mustCommit) {
        Op[] operations;
        try {
            operations = handler.handle(List.copyOf(records)).toArray(Op[]::new);
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Exception | Error e) {
            throwIfOutage(e);
            return e;
        } finally {
            // Only closing may stop the consumer. Clear any interrupt flag that the handler has left set, because it
            // would make the commit fail.
            if (Thread.interrupted() && isStopping()) {
                Thread.currentThread().interrupt();
            }
        }
        try {
            if (operations.length > 0 || mustCommit || isStopping() || isCommitDue()) {
                commit(cursor, records.get(records.size() - 1), operations);
            }
            return null;
        } catch (CairnException e) {
            if (e.applied() != CairnException.Applied.NO || !RECORD_FAILURES.contains(e.kind())) {
                throw e;
            }
            return e;
        }
    }

    /**
     * Throws if the failure or one of its causes is an outage. The causes matter because the handler may have wrapped
     * the failure of a call, as {@code Future.get} does.
     */
    private static void throwIfOutage(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            if (cause instanceof CairnException known && (known.isTransient() || OUTAGES.contains(known.kind()))) {
                throw known;
            }
        }
    }

    /**
     * Returns whether to commit even without operations. A standby detects progress only through commits, so it would
     * take over if a slow handler went too long without one.
     */
    private boolean isCommitDue() {
        return System.nanoTime() - committedNanos >= options.takeoverTimeout.toNanos() / POLLS_PER_TAKEOVER;
    }

    private void commit(Cursor cursor, LogRecord last, Op... operations) {
        try {
            cursor.commit(last, operations);
        } catch (CairnException e) {
            if (e.kind() == Kind.FENCED) {
                takeoverTimeout = takeoverTimeout.multipliedBy(2);
            }
            throw e;
        }
        outages = 0;
        committedNanos = System.nanoTime();
        takeoverTimeout = options.takeoverTimeout;
    }

    private void commitDeadLetter(Cursor cursor, LogRecord record, Throwable failure) {
        try {
            commit(cursor, record, Op.append(deadLetterLog, new DeadLetter(record, failure.toString(), true).encode()));
        } catch (CairnException e) {
            if (e.kind() != Kind.TOO_LARGE) {
                throw e;
            }
            commit(
                    cursor,
                    record,
                    Op.append(deadLetterLog, new DeadLetter(record, failure.toString(), false).encode()));
        }
        LOG.log(
                Level.ERROR,
                "the consumer " + name + " has moved " + describe(record) + " to " + deadLetterLog,
                failure);
    }

    private static String describe(LogRecord record) {
        return "record " + record.position() + " of " + record.log();
    }

    /**
     * Polls the cursor, and blocks until records have been pending for the takeover timeout without a commit. Polling
     * avoids the need for a lease, which the cluster would reject while its quota is full.
     */
    private void enterStandby() {
        LOG.log(Level.INFO, "the consumer " + name + " has lost its cursor, and is now on standby");
        long after = -1;
        int polls = 0;
        while (polls < POLLS_PER_TAKEOVER && pause(takeoverTimeout.dividedBy(POLLS_PER_TAKEOVER))) {
            Optional<Cursor.Info> info;
            try {
                info = source.cursorInfo(name);
            } catch (CairnException outage) {
                polls = 0;
                continue;
            }
            Cursor.Info cursor = info.orElseThrow(this::deleted);
            polls = cursor.after() == after && cursor.lag() > 0 ? polls + 1 : 0;
            after = cursor.after();
        }
    }

    private CairnException deleted() {
        return new CairnException(
                Kind.NOT_FOUND, CairnException.Applied.NO, "the cursor " + name + " was deleted", null);
    }

    private boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Waits for the given time. Returns false if the consumer is stopping. */
    private boolean pause(Duration time) {
        try {
            return !stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            stopping.countDown();
            return false;
        }
    }

    /** Begins to stop. Closing the cursor cancels a wait for records, but does not prevent a commit. */
    void stop() {
        stopping.countDown();
        Cursor cursor = current;
        if (cursor != null) {
            cursor.close();
        }
    }

    /**
     * Stops the consumer, and waits until the handler has returned and its operations are committed. If that takes more
     * than 30 seconds, this method interrupts the handler, and the next consumer processes the record again. When
     * called from the handler, this method returns immediately. The cursor remains stored in the cluster.
     */
    @Override
    public void close() {
        stop();
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
