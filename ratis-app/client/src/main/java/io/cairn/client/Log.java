package io.cairn.client;

import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.client.internal.Calls;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An append-only sequence of records. Positions start at 1, have no gaps, and are not reused after a trim. A log needs
 * the same permissions as the key of the same name. Thread-safe; blocks and fails like {@link Kv}.
 *
 * <p>A client sends one request at a time to each log, with all the appends that have queued up meanwhile, in call
 * order. If a request fails, its appends fail, but the appends queued behind it are still sent. An append whose outcome
 * is {@link CairnException.Applied#UNKNOWN UNKNOWN} is applied at most once, and never after a later append of this
 * client to the same log, unless the later append is part of a transaction. This ordering guarantee requires
 * {@link CairnClient.Builder#exactlyOnce}, which is the default. Closing the client fails the appends that are still
 * queued.
 *
 * <pre>{@code
 * Log orders = client.log("orders");
 * long position = orders.append("two pizzas");
 * try (Log.Follower follower = orders.follow(position)) {
 *     System.out.println(follower.next().value().text());
 * }
 * }</pre>
 */
public final class Log {
    /** Pass this as the position to read or follow from to start at the oldest record that is not trimmed. */
    public static final long OLDEST = 0;

    private final String name;
    private final LogCalls calls;
    private final Async async = new Async();

    Log(String name, LogCalls calls) {
        this.name = Objects.requireNonNull(name, "name");
        this.calls = calls;
    }

    /**
     * The extent of a log.
     *
     * @param first position of the oldest record that is not trimmed; equal to {@code next} if there is none
     * @param next position that the next record gets
     * @param bytes sum of the lengths of the records from {@code first} on
     */
    public record Info(String name, long first, long next, long bytes, Retention retention) {
        static Info of(LogSummary wire) {
            LogRetention bounds = wire.getRetention();
            Retention retention =
                    new Retention(bounds.getRecords(), bounds.getBytes(), Duration.ofMillis(bounds.getAgeMs()));
            return new Info(wire.getName(), wire.getFirst(), wire.getNext(), wire.getBytes(), retention);
        }
    }

    /**
     * How much of a log is kept. The cluster trims the oldest records while any bound is exceeded; zero means no bound.
     *
     * @param records the maximum number of records
     * @param bytes the maximum total length of the records
     * @param age the maximum time since a record was appended
     */
    public record Retention(long records, long bytes, Duration age) {
        /** Keeps everything. */
        public static final Retention NONE = new Retention(0, 0, Duration.ZERO);

        /** @throws IllegalArgumentException if a bound is negative */
        public Retention {
            if (records < 0 || bytes < 0 || age.isNegative()) {
                throw new IllegalArgumentException("a retention bound must not be negative");
            }
        }

        /** A copy that keeps at most this many records. */
        public Retention records(long atMost) {
            return new Retention(atMost, bytes, age);
        }

        /** A copy that keeps at most this many bytes. */
        public Retention bytes(long atMost) {
            return new Retention(records, atMost, age);
        }

        /** A copy that keeps records for this long. */
        public Retention age(Duration atMost) {
            return new Retention(records, bytes, atMost);
        }

        LogRetention wire() {
            long millis = age.isZero() ? 0 : Math.max(1, TimeUnit.MILLISECONDS.convert(age));
            return LogRetention.newBuilder()
                    .setRecords(records)
                    .setBytes(bytes)
                    .setAgeMs(millis)
                    .build();
        }
    }

    /**
     * Returns every record once and in order, through failovers and outages of any length. Only one thread may read
     * from a follower, but any thread may close it. A follower fails permanently with a {@link CairnException}: TRIMMED
     * if its next record has been trimmed, WRONG_POSITION if it starts beyond the log's next position or the cluster is
     * restored from a backup, PERMISSION_DENIED, or CANCELLED once it or its client is closed.
     */
    public sealed interface Follower extends AutoCloseable permits LogFollower {
        /** Waits for the next record. No record is lost if the thread is interrupted. */
        LogRecord next() throws InterruptedException;

        /** Waits for the next record; empty if none arrives in time. */
        Optional<LogRecord> poll(Duration timeout) throws InterruptedException;

        @Override
        void close();
    }

    /** The log's name. */
    public String name() {
        return name;
    }

    /** The same calls, returning futures. */
    public Async async() {
        return async;
    }

    /** Appends one record and returns its position. */
    public long append(String record) {
        return append(Bytes.utf8(record));
    }

    /** Appends one record and returns its position. */
    public long append(Bytes record) {
        return append(List.of(record));
    }

    /**
     * Appends all records atomically at consecutive positions and returns the first position. Together the records must
     * fit in one request, or the call fails with TOO_LARGE.
     *
     * @throws IllegalArgumentException if there are no records
     */
    public long append(List<Bytes> records) {
        return Calls.await(calls.append(name, 0, records, true));
    }

    /**
     * Like {@link #append(List)}, but fails with WRONG_POSITION unless the first record gets this position.
     *
     * @throws IllegalArgumentException if there are no records, or the position is less than 1
     */
    public long appendAt(long position, List<Bytes> records) {
        return Calls.await(calls.append(name, checkPosition(position), records, true));
    }

    /**
     * Reads up to the log's end as of this call, which includes every append acknowledged before it. Further pages are
     * fetched as the stream is consumed. The call or the stream fails with TRIMMED if the next record is gone. The stream is
     * not thread-safe.
     *
     * @param from {@link #OLDEST}, or a position; beyond the log's next position the call fails with WRONG_POSITION
     */
    public Stream<LogRecord> read(long from) {
        return LogPages.of(calls, name, from);
    }

    /**
     * Returns a follower that reads the existing records and then waits for new records. This method does not block.
     *
     * @param from {@link #OLDEST}, or a position up to the log's next position
     */
    public Follower follow(long from) {
        return new LogFollower(calls, name, from);
    }

    /**
     * Removes the records before a position, if they are still there, and returns the log's remaining extent. Fails
     * with WRONG_POSITION if the position is beyond the log's next position.
     */
    public Info trim(long before) {
        return Calls.await(async.trim(before));
    }

    /** Replaces the log's retention, which takes effect at once, and returns the log's remaining extent. */
    public Info retain(Retention retention) {
        return Calls.await(async.retain(retention));
    }

    /** The log's extent, including every write acknowledged before this call. */
    public Info info() {
        return Calls.await(async.info());
    }

    static long checkPosition(long position) {
        if (position < 1) {
            throw new IllegalArgumentException("positions start at 1: " + position);
        }
        return position;
    }

    /**
     * The calls of {@link Log} under the contract of {@link Kv.Async}, with one exception: while the client's queue of
     * appends is full, an append blocks its caller. The append fails with OVERLOADED if the queue is still full after
     * the request timeout, or immediately if it is called from a callback while the queue is full. A blocking append in
     * a callback throws {@link IllegalStateException}.
     */
    public final class Async {
        private Async() {}

        /** See {@link Log#append(String)}. */
        public CompletableFuture<Long> append(String record) {
            return append(Bytes.utf8(record));
        }

        /** See {@link Log#append(Bytes)}. */
        public CompletableFuture<Long> append(Bytes record) {
            return append(List.of(record));
        }

        /** See {@link Log#append(List)}. */
        public CompletableFuture<Long> append(List<Bytes> records) {
            return calls.append(name, 0, records, false);
        }

        /** See {@link Log#appendAt}. */
        public CompletableFuture<Long> appendAt(long position, List<Bytes> records) {
            return calls.append(name, checkPosition(position), records, false);
        }

        /** See {@link Log#trim}. */
        public CompletableFuture<Info> trim(long before) {
            return calls.trim(name, before);
        }

        /** See {@link Log#retain}. */
        public CompletableFuture<Info> retain(Retention retention) {
            return calls.retain(name, retention);
        }

        /** See {@link Log#info}. */
        public CompletableFuture<Info> info() {
            return calls.info(name);
        }
    }
}
