package io.cairn.client;

import io.cairn.client.CairnException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Processes the records of one shard in order, until it is stopped or another consumer has the shard. */
final class ShardConsumer {

    /** How long records without operations may stay uncommitted. A crash repeats at most this much of their work. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    /** How soon a shard that waits for the handler call of another shard notices that it should stop. */
    private static final Duration STOP_CHECK_INTERVAL = Duration.ofMillis(250);

    /** How long a blocked shard must be without an error and without a record to count as recovered. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(1);

    /** Processes a record or a batch. */
    interface Handler {
        List<Op> handle(List<LogRecord> records, Delivery first) throws Exception;
    }

    record Settings(
            LogSource source,
            String cursor,
            ConsumerOptions options,
            boolean batches,
            Handler handler,
            HandlerCalls calls) {}

    /** @param isRejection whether the cluster rejected the handler's operations */
    private record Failure(Throwable cause, boolean isRejection) {}

    private final Settings settings;
    private final ConsumerOptions options;
    private final ShardCursor cursor;
    private final LeaseKeeper lease;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final ConsumerReport report;
    private volatile @Nullable LogSubscriber subscriber;
    private volatile HandlerCalls.@Nullable Call call;
    private volatile boolean hasOfferedShard;

    // The following fields are used only by the thread that runs this consumer.
    private int failures;
    private int outages;
    private long committedNanos = System.nanoTime();

    ShardConsumer(Settings settings, ShardCursor cursor, LeaseKeeper lease) {
        this.settings = settings;
        this.options = settings.options();
        this.cursor = cursor;
        this.lease = lease;
        this.report = new ConsumerReport(settings.source(), settings.cursor());
    }

    boolean isActive() {
        return subscriber != null && !isStopping();
    }

    /** Returns whether this consumer was asked to stop, rather than having lost its shard. */
    boolean wasStopped() {
        return stopping.getCount() == 0;
    }

    /** Thread-safe. */
    Optional<String> problem() {
        return report.problem();
    }

    /**
     * Returns whether the handler hangs, and then leaves the shard to other instances. Releasing a shard does not fence
     * its consumer, so the call can still commit unless another instance acquires the shard. Thread-safe.
     */
    boolean offerShardIfHung() {
        HandlerCalls.Call current = call;
        if (current == null || !current.isOverdue()) {
            return false;
        }
        report.hangs(current);
        stop();
        if (!hasOfferedShard) {
            cursor.timedOut(lease.id());
            hasOfferedShard = true;
        }
        return true;
    }

    void run() {
        try {
            while (!isStopping() && acquireAndConsume()) {
                // Acquiring the shard again resolves a commit whose outcome is unknown.
            }
        } catch (InterruptedException closed) {
            stopping.countDown();
        }
    }

    /** Returns whether to try again. */
    private boolean acquireAndConsume() throws InterruptedException {
        try {
            if (acquire()) {
                failures = cursor.failures();
                consume();
            }
            return false;
        } catch (CairnException e) {
            if (e.kind() == Kind.FENCED) {
                cursor.discardProgress();
            } else if (!isStopping()) {
                report.callFailed(e, ++outages);
                pause(options.backoff(outages));
            }
            return true;
        }
    }

    /** Returns false if another consumer has the shard. Waits while the shard needs a reset. */
    private boolean acquire() throws InterruptedException {
        for (int waits = 1; !isStopping(); waits++) {
            try {
                return cursor.acquire(lease.id());
            } catch (CairnException e) {
                if (!RecordFailures.isGap(e)) {
                    throw e;
                }
                if (options.skipsRemoved()) {
                    cursor.skipRemoved();
                    report.skippedRemoved(e);
                } else {
                    report.needsReset(e);
                    pause(options.backoff(waits));
                }
            }
        }
        return false;
    }

    private void consume() throws InterruptedException {
        try (LogSubscriber records = cursor.subscribe()) {
            subscriber = records;
            while (!isStopping()) {
                process(nextBatch(records));
                cursor.flush();
                outages = 0;
            }
        } finally {
            subscriber = null;
        }
    }

    private List<LogRecord> nextBatch(LogSubscriber records) throws InterruptedException {
        List<LogRecord> batch = new ArrayList<>(List.of(next(records)));
        while (batch.size() < options.batchSize()
                && records.poll(Duration.ZERO).map(batch::add).isPresent()) {
            // Takes the records that have already arrived.
        }
        return batch;
    }

    private LogRecord next(LogSubscriber records) throws InterruptedException {
        Optional<LogRecord> soon = records.poll(RECOVERY_TIME);
        if (soon.isPresent()) {
            return soon.get();
        }
        if (records.isConnected()) {
            outages = 0;
        }
        report.recovered();
        return records.next();
    }

    private void process(List<LogRecord> records) throws InterruptedException {
        if (settings.batches() && records.size() > 1 && failures == 0) {
            Optional<Failure> failure = attempt(records, Optional.empty());
            if (failure.isEmpty()) {
                report.recovered();
                return;
            }
            report.batchFailed(records.size(), failure.get().cause());
        }
        for (int i = 0; i < records.size() && !isStopping(); i++) {
            process(records.get(i));
        }
    }

    private void process(LogRecord record) throws InterruptedException {
        Optional<Failure> attempted = attempt(List.of(record), Optional.empty());
        if (failures > 0 && rejection(attempted).isPresent()) {
            // The cluster stores only the number of failures. This attempt has merely found the earlier rejection
            // again.
            attempted = attempt(List.of(record), rejection(attempted));
        }
        while (attempted.isPresent()) {
            Throwable cause = attempted.get().cause();
            failures = Math.min(failures + 1, Integer.MAX_VALUE - 1);
            if (failures >= options.maxAttempts() || RecordFailures.isFinal(cause)) {
                giveUp(record, cause);
                break;
            }
            cursor.failed();
            report.recordFailed(record, failures, cause);
            pause(options.backoff(failures));
            attempted = attempt(List.of(record), rejection(attempted));
        }
        failures = 0;
        if (!isStopping()) {
            report.recovered();
        }
    }

    private static Optional<CairnException> rejection(Optional<Failure> attempted) {
        return attempted.filter(Failure::isRejection).map(failure -> (CairnException) failure.cause());
    }

    /**
     * Passes the records to the handler and commits its operations. Does nothing if this consumer is stopping.
     *
     * @return the failure, if the records caused one
     * @throws CairnException for a failure that the records did not cause
     */
    private Optional<Failure> attempt(List<LogRecord> records, Optional<CairnException> rejection)
            throws InterruptedException {
        List<Op> operations;
        Optional<HandlerCalls.Call> begun = Optional.empty();
        while (begun.isEmpty()) {
            if (isStopping()) {
                return Optional.empty();
            }
            begun = settings.calls().tryBegin(records.get(0), STOP_CHECK_INTERVAL);
        }
        call = begun.get();
        try {
            if (isStopping()) {
                return Optional.empty();
            }
            operations = List.copyOf(Objects.requireNonNull(
                    settings.handler()
                            .handle(List.copyOf(records), new Delivery(records.get(0), failures + 1, rejection)),
                    "the handler returned null instead of List.of()"));
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Exception | Error e) {
            if (e instanceof InterruptedException interrupted && isStopping()) {
                throw interrupted;
            }
            RecordFailures.throwIfOutage(e);
            return Optional.of(new Failure(e, false));
        } finally {
            call = null;
            settings.calls().end(begun.get());
            // Clear any interrupt flag that the handler has left set, because it would make the commit fail.
            Thread.interrupted();
        }
        return commit(records.get(records.size() - 1), operations).map(rejected -> new Failure(rejected, true));
    }

    private Optional<CairnException> commit(LogRecord last, List<Op> operations) {
        if (operations.isEmpty() && System.nanoTime() - committedNanos < COMMIT_INTERVAL.toNanos()) {
            cursor.handled(last);
            return Optional.empty();
        }
        committedNanos = System.nanoTime();
        return cursor.commit(last, operations, false);
    }

    /** Moves the cursor past a record that cannot be processed, as soon as the record is stored in the dead-letter log. */
    private void giveUp(LogRecord record, Throwable cause) throws InterruptedException {
        cursor.flush();
        String log = options.deadLetterLogOf(settings.cursor());
        for (int attempts = 1; !isStopping(); attempts++) {
            Optional<String> rejection = appendDeadLetter(log, record, cause);
            if (rejection.isEmpty()) {
                report.deadLetterStored(record, log, cause);
                return;
            }
            cursor.failed();
            report.deadLetterRejected(record, log, rejection.get(), cause);
            pause(options.backoff(attempts));
        }
    }

    /** Commits a dead letter. Returns the reason if the log does not accept it. */
    private Optional<String> appendDeadLetter(String log, LogRecord record, Throwable cause) {
        if (record.log().equals(log)) {
            return Optional.of("the record is a dead letter itself");
        }
        Op append = Op.append(log, new DeadLetter(record, RecordFailures.describe(cause), true).encode());
        try {
            return cursor.commit(record, List.of(append), true).map(CairnException::toString);
        } catch (CairnException e) {
            if (e.kind() != Kind.PERMISSION_DENIED) {
                throw e;
            }
            return Optional.of(e.toString());
        }
    }

    /** A consumer whose lease may have expired stops too, because another one may be processing the same records. */
    private boolean isStopping() {
        return stopping.getCount() == 0 || !lease.isAlive();
    }

    private void pause(Duration time) throws InterruptedException {
        stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Begins to stop. Closing the subscriber cancels a wait for records, but does not prevent a commit. Thread-safe. */
    void stop() {
        stopping.countDown();
        LogSubscriber records = subscriber;
        if (records != null) {
            records.close();
        }
    }
}
