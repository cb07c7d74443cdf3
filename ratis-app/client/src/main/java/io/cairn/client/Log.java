package io.cairn.client;

import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.client.internal.AppendQueues.Append;
import io.cairn.client.internal.Calls;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * An append-only sequence of records; see {@link LogRecord} for their numbers. A log needs the permissions of the key with
 * the same name: read to read it, write to append, and both to remove records. Thread-safe; blocks and fails like {@link Kv}.
 *
 * <p>A client sends one request at a time to each log, with all the appends that have queued up meanwhile, in call
 * order. Each append succeeds or fails as it would alone, and those queued behind a failure are still sent. An append whose outcome
 * is {@link CairnException.Applied#UNKNOWN UNKNOWN} is applied at most once, and never after a later append of this
 * client to the same log, unless the later append is part of a transaction. This ordering guarantee requires
 * {@link CairnClient.Builder#exactlyOnce}, which is the default. Closing the client waits for the appends that are still queued.
 *
 * <pre>{@code
 * Log orders = client.log("orders");
 * long position = orders.append("two pizzas");
 * try (Follower follower = orders.follow(Start.position(position))) {
 *     System.out.println(follower.next().value().text());
 * }
 * }</pre>
 */
public final class Log extends LogSource {
    private final Async async = new Async();

    Log(String name, LogCalls calls) {
        super(calls, name, false);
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
            Retention retention = new Retention(
                    bounds.getRecords(),
                    bounds.getBytes(),
                    Duration.ofMillis(bounds.getAgeMs()),
                    bounds.getWaitsForCursors());
            return new Info(wire.getName(), wire.getFirst(), wire.getNext(), wire.getBytes(), retention);
        }
    }

    /**
     * How much of a log is kept. The cluster trims the oldest records while any bound is exceeded; zero means no bound.
     *
     * @param records the maximum number of records
     * @param bytes the maximum total length of the records
     * @param age the maximum time since a record was appended
     * @param waitsForCursors whether a record is kept beyond the bounds until all cursors on its log have passed it
     */
    public record Retention(long records, long bytes, Duration age, boolean waitsForCursors) {
        /** Keeps everything. */
        public static final Retention NONE = new Retention(0, 0, Duration.ZERO, false);

        /** @throws IllegalArgumentException if a bound is negative */
        public Retention {
            if (records < 0 || bytes < 0 || age.isNegative()) {
                throw new IllegalArgumentException("a retention bound must not be negative");
            }
        }

        /** A copy that keeps at most this many records. */
        public Retention records(long atMost) {
            return new Retention(atMost, bytes, age, waitsForCursors);
        }

        /** A copy that keeps at most this many bytes. */
        public Retention bytes(long atMost) {
            return new Retention(records, atMost, age, waitsForCursors);
        }

        /** A copy that keeps records for this long. */
        public Retention age(Duration atMost) {
            return new Retention(records, bytes, atMost, waitsForCursors);
        }

        /** A copy that waits for cursors. */
        public Retention waitingForCursors() {
            return new Retention(records, bytes, age, true);
        }

        LogRetention wire() {
            long millis = age.isZero() ? 0 : Math.max(1, TimeUnit.MILLISECONDS.convert(age));
            return LogRetention.newBuilder()
                    .setRecords(records)
                    .setBytes(bytes)
                    .setAgeMs(millis)
                    .setWaitsForCursors(waitsForCursors)
                    .build();
        }
    }

    /** The log's name. */
    public String name() {
        return text();
    }

    /** Returns a view whose records have one type. */
    public <V> TypedLog<V> typed(Codec<V> codec) {
        return new TypedLog<>(this, codec);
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
     * fit in one request, or the call fails with TOO_LARGE. It fails with REJECTED if a record is larger than the log's retention.
     *
     * @throws IllegalArgumentException if there are no records
     */
    public long append(List<Bytes> records) {
        return append(records, "");
    }

    /**
     * Appends once for each key, even across clients and their restarts. For 24 hours after it has succeeded, the same
     * records with the same key, log and user return the first position, and other records are REJECTED.
     *
     * @param idempotencyKey at most 128 bytes of UTF-8; empty for none
     */
    public long append(List<Bytes> records, String idempotencyKey) {
        return Calls.await(calls.append(name(), new Append(records, 0, 0, idempotencyKey), true));
    }

    /** Like {@link #append(List, String)}, but also returns the sequence number of the last record. */
    @Preview
    public Sequenced<Long> appendSequenced(List<Bytes> records, String idempotencyKey) {
        return Calls.await(calls.append(name(), new Append(records, 0, 0, idempotencyKey), true, Function.identity()));
    }

    /**
     * Like {@link #append(List)}, but fails with WRONG_POSITION unless the first record gets this position.
     *
     * @throws IllegalArgumentException if there are no records, or the position is less than 1
     */
    public long appendAt(long position, List<Bytes> records) {
        return Calls.await(calls.append(name(), Append.at(checkPosition(position), records), true));
    }

    /**
     * Like {@link #append(List)}, but fails with WRONG_POSITION unless this is the log's last record. Unlike
     * {@link #appendAt}, it also notices a deletion or a restore since the record was read.
     */
    public long appendAfter(LogRecord last, List<Bytes> records) {
        return Calls.await(calls.append(name(), new Append(records, 0, last.sequence(), ""), true));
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

    /**
     * Removes the log with its records and its retention, and returns its extent before that. Its readers fail with DELETED.
     * Fails with REJECTED while a cursor has not passed the log's last record.
     */
    public Info delete() {
        return Calls.await(async.delete());
    }

    /** Like {@link #delete}, whatever cursors have not passed. Those must be reset afterwards. */
    public Info forceDelete() {
        return Calls.await(calls.delete(name(), true));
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
     * appends is full, an append blocks its caller. The append fails with OVERLOADED if the queue is still full after the request timeout.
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
            return append(records, "");
        }

        /** See {@link Log#append(List, String)}. */
        public CompletableFuture<Long> append(List<Bytes> records, String idempotencyKey) {
            return calls.append(name(), new Append(records, 0, 0, idempotencyKey), false);
        }

        /** See {@link Log#appendSequenced}. */
        @Preview
        public CompletableFuture<Sequenced<Long>> appendSequenced(List<Bytes> records, String idempotencyKey) {
            return calls.append(name(), new Append(records, 0, 0, idempotencyKey), false, Function.identity());
        }

        /** See {@link Log#appendAt}. */
        public CompletableFuture<Long> appendAt(long position, List<Bytes> records) {
            return calls.append(name(), Append.at(checkPosition(position), records), false);
        }

        /** See {@link Log#trim}. */
        public CompletableFuture<Info> trim(long before) {
            return calls.trim(name(), before);
        }

        /** See {@link Log#retain}. */
        public CompletableFuture<Info> retain(Retention retention) {
            return calls.retain(name(), retention);
        }

        /** See {@link Log#delete}. */
        public CompletableFuture<Info> delete() {
            return calls.delete(name(), false);
        }

        /** See {@link Log#info}. */
        public CompletableFuture<Info> info() {
            return calls.info(name());
        }
    }
}
