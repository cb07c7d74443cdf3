package io.cairn.client;

import io.cairn.client.CairnException.Kind;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Processes the records of one shard in order, until it is stopped or another consumer has the shard. */
final class ShardConsumer {
    private static final Logger LOG = System.getLogger(CursorConsumer.class.getName());

    /** How long records without operations may stay uncommitted. A crash repeats at most this much of their work. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    /** How soon a shard that waits for the handler call of another shard notices that it should stop. */
    private static final Duration STOP_CHECK_INTERVAL = Duration.ofMillis(250);

    /** The minimum number of attempts to append a dead letter. They take about 20 seconds with the default backoff. */
    private static final int DEAD_LETTER_ATTEMPTS_MIN = 10;

    /** Processes a record or a batch. */
    interface Handler {
        List<Op> handle(List<LogRecord> records, Delivery first) throws Exception;
    }

    /** @param permits limits the concurrent calls of the handler, over all shards */
    record Settings(
            LogSource source,
            String cursor,
            ConsumerOptions options,
            boolean batches,
            Handler handler,
            Semaphore permits) {}

    /** @param isRejection whether the cluster rejected the handler's operations */
    private record Failure(Throwable cause, boolean isRejection) {}

    private final Settings settings;
    private final ConsumerOptions options;
    private final ShardCursor cursor;
    private final LeaseKeeper lease;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile @Nullable LogSubscriber subscriber;

    // The following fields are used only by the thread that runs this consumer.
    private int failures;
    private int outages;
    private long committedNanos = System.nanoTime();

    ShardConsumer(Settings settings, ShardCursor cursor, LeaseKeeper lease) {
        this.settings = settings;
        this.options = settings.options();
        this.cursor = cursor;
        this.lease = lease;
    }

    boolean isActive() {
        return subscriber != null && !isStopping();
    }

    /** Returns whether this consumer was asked to stop, rather than having lost its shard. */
    boolean wasStopped() {
        return stopping.getCount() == 0;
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
            if (cursor.acquire(lease.id())) {
                failures = cursor.failures();
                consume();
            }
            return false;
        } catch (CairnException e) {
            if (e.kind() == Kind.FENCED) {
                cursor.discardProgress();
            } else if (!isStopping()) {
                log(Level.WARNING, "encountered an error, and will retry: " + e);
                pause(options.backoff(++outages));
            }
            return true;
        }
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
        List<LogRecord> batch = new ArrayList<>(List.of(records.next()));
        while (batch.size() < options.batchSize()
                && records.poll(Duration.ZERO).map(batch::add).isPresent()) {
            // Takes the records that have already arrived.
        }
        return batch;
    }

    private void process(List<LogRecord> records) throws InterruptedException {
        if (settings.batches() && records.size() > 1 && failures == 0) {
            Optional<Failure> failure = attempt(records, Optional.empty());
            if (failure.isEmpty()) {
                return;
            }
            log(
                    Level.WARNING,
                    "failed on a batch of " + records.size() + " records, and will process them one by one: "
                            + RecordFailures.describe(failure.get().cause()));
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
            log(
                    Level.WARNING,
                    "failed on " + describe(record) + ", attempt " + failures + ": " + RecordFailures.describe(cause));
            pause(options.backoff(failures));
            attempted = attempt(List.of(record), rejection(attempted));
        }
        failures = 0;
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
        while (!settings.permits().tryAcquire(STOP_CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
            if (isStopping()) {
                return Optional.empty();
            }
        }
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
            settings.permits().release();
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

    /**
     * Moves the cursor past a record that cannot be processed. If the dead-letter log accepts nothing, the record is
     * skipped without a dead letter, because it would otherwise block its shard forever.
     */
    private void giveUp(LogRecord record, Throwable cause) throws InterruptedException {
        cursor.flush();
        String log = options.deadLetterLogOf(settings.cursor());
        Optional<CairnException> refusal = appendDeadLetter(log, record, cause);
        // A permission may be missing only briefly.
        int attempts = Math.max(options.maxAttempts(), DEAD_LETTER_ATTEMPTS_MIN);
        for (int retry = 1; refusal.isPresent() && retry < attempts && !isStopping(); retry++) {
            pause(options.backoff(retry));
            refusal = appendDeadLetter(log, record, cause);
        }
        if (refusal.isEmpty()) {
            LOG.log(Level.ERROR, subject() + " has moved " + describe(record) + " to " + log, cause);
        } else if (!isStopping()) {
            cursor.commit(record, List.of(), true).ifPresent(rejection -> {
                throw rejection;
            });
            LOG.log(
                    Level.ERROR,
                    subject() + " has skipped " + describe(record) + ", and cannot append it to " + log + ": "
                            + refusal.get().getMessage(),
                    cause);
        }
    }

    /** Commits a dead letter, without the value if that does not fit. Returns the reason if the log accepts neither. */
    private Optional<CairnException> appendDeadLetter(String log, LogRecord record, Throwable cause) {
        Function<Boolean, Optional<CairnException>> append = hasValue -> cursor.commit(
                record,
                List.of(Op.append(log, new DeadLetter(record, RecordFailures.describe(cause), hasValue).encode())),
                true);
        try {
            return append.apply(true).flatMap(rejected -> append.apply(false));
        } catch (CairnException e) {
            if (e.kind() != Kind.PERMISSION_DENIED) {
                throw e;
            }
            return Optional.of(e);
        }
    }

    private static String describe(LogRecord record) {
        return "record " + record.position() + " of " + record.log();
    }

    private String subject() {
        return "the consumer " + settings.cursor();
    }

    private void log(Level level, String predicate) {
        LOG.log(level, subject() + " " + predicate);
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
