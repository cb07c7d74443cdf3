package io.cairn.client;

import io.cairn.api.log.CancelAppendRequest;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.RedactRequest;
import io.cairn.client.internal.Calls;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.cairn.common.Preview;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * An append-only sequence of records. {@link LogRecord} explains how records are numbered. Methods block and report
 * failures as described in {@link Kv}. Thread-safe.
 *
 * <pre>{@code
 * Log orders = client.log("orders");
 * long position = orders.append("two pizzas");
 * try (Follower subscriber = orders.follow(Start.position(position))) {
 *     System.out.println(subscriber.next().value().text());
 * }
 * }</pre>
 *
 * <p>A log uses the permissions of the key with the same name. Reading requires read permission, appending requires
 * write permission, and removing records requires both.
 *
 * <p>Appends that are made while a request for the log is in flight are queued, and sent in call order as the next batch, which other logs may share. Large batches are pipelined, with up to four in flight. Each append succeeds or fails as if it had been sent alone, and the appends that are
 * queued behind a failed append are still sent. Closing the client waits for the queued appends.
 *
 * <p>An append whose outcome is {@link CairnException.Applied#UNKNOWN UNKNOWN} is applied at most once. It also cannot
 * be reordered with later appends by this client to the same log. For example, if append A times out and append B then
 * succeeds, A is either before B in the log or absent. This ordering guarantee does not apply if B is part of a
 * transaction. It also requires {@link CairnClient.Builder#exactlyOnce}, which is enabled by default.
 */
public final class Log extends LogSource {
    private final Async async = new Async();

    Log(String name, LogCalls calls) {
        super(calls, name, false, "");
    }

    /**
     * The state of a log, which consists of its range of positions, its size and its retention.
     *
     * @param name the log's name
     * @param first the position of the oldest record that is not trimmed, or {@code next} if the log is empty
     * @param next the position that the next appended record will get
     * @param bytes the total size of the records that are not trimmed, including headers and tags
     * @param retention the log's retention
     * @param inheritsRetention whether that is the retention of a prefix; see {@link Logs#retain(Retention, boolean)}
     */
    public record Info(String name, long first, long next, long bytes, Retention retention, boolean inheritsRetention) {
        /** Creates the state of a log with its own retention. */
        public Info(String name, long first, long next, long bytes, Retention retention) {
            this(name, first, next, bytes, retention, false);
        }

        static Info of(LogSummary wire) {
            return new Info(
                    wire.getName(),
                    wire.getFirst(),
                    wire.getNext(),
                    wire.getBytes(),
                    Retention.of(wire.getRetention()),
                    wire.getRetention().getInherited());
        }
    }

    /**
     * The retention policy of a log. The cluster trims the oldest records while any bound is exceeded. A bound of zero
     * means no bound.
     *
     * <pre>{@code
     * client.log("events").retain(Log.Retention.NONE.age(Duration.ofDays(7)).bytes(1L << 30));
     * }</pre>
     *
     * @param records the maximum number of records
     * @param bytes the maximum total length of the records
     * @param age the maximum time since a record was appended
     * @param waitsForCursors whether a record is kept beyond the bounds until all cursors on its log have committed it
     *     or a later record. Only cursors that {@linkplain Cursor.Info#holdsRetention() hold retention} count.
     */
    public record Retention(long records, long bytes, Duration age, boolean waitsForCursors) {
        /** The retention without bounds, which keeps all records. */
        public static final Retention NONE = new Retention(0, 0, Duration.ZERO, false);

        /**
         * Creates a retention.
         *
         * @throws IllegalArgumentException if a bound is negative
         */
        public Retention {
            if (records < 0 || bytes < 0 || age.isNegative()) {
                throw new IllegalArgumentException("a retention bound must not be negative");
            }
        }

        /** Returns a copy that keeps at most the given number of records. */
        public Retention records(long atMost) {
            return new Retention(atMost, bytes, age, waitsForCursors);
        }

        /** Returns a copy that keeps at most the given number of bytes. */
        public Retention bytes(long atMost) {
            return new Retention(records, atMost, age, waitsForCursors);
        }

        /** Returns a copy that keeps records for at most the given time. */
        public Retention age(Duration atMost) {
            return new Retention(records, bytes, atMost, waitsForCursors);
        }

        /**
         * Returns a copy that keeps each record, even beyond the bounds, until all cursors on the log have committed
         * that record or a later one. Only cursors that {@linkplain Cursor.Info#holdsRetention() hold retention} count.
         */
        public Retention waitingForCursors() {
            return new Retention(records, bytes, age, true);
        }

        static Retention of(LogRetention wire) {
            return new Retention(
                    wire.getRecords(), wire.getBytes(), Duration.ofMillis(wire.getAgeMs()), wire.getWaitsForCursors());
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

    /** Returns the log's name. */
    public String name() {
        return text();
    }

    /** Returns a typed view of this log that converts records with {@code codec}. */
    public <V> TypedLog<V> typed(Codec<V> codec) {
        return new TypedLog<>(this, codec);
    }

    /** Returns the asynchronous view of this log, whose methods return futures. */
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
     * Appends all records atomically at consecutive positions and returns the first position. Together, the records
     * must fit in one request, or the call fails with TOO_LARGE. The call fails with REJECTED if a record is larger
     * than the log's retention allows.
     *
     * @throws IllegalArgumentException if there are no records
     */
    public long append(List<Bytes> records) {
        return append(records, "");
    }

    /**
     * Like {@link #append(List)}, but appends at most once per idempotency key, even across clients and restarts.
     *
     * <p>After a successful append, the cluster remembers the key for 24 hours, unless an operator has set a shorter
     * retention. During this time, a call with the same key, log, user and records returns the original position. A
     * call with the same key, log and user but different records fails with REJECTED.
     *
     * @param idempotencyKey at most 128 bytes of UTF-8, or an empty string for no key
     */
    public long append(List<Bytes> records, String idempotencyKey) {
        return Calls.await(calls.append(name(), Append.ofValues(records).idempotencyKey(idempotencyKey), true));
    }

    /** Like {@link #append(List, String)}, but also returns the sequence number of the last record. */
    public Sequenced<Long> appendSequenced(List<Bytes> records, String idempotencyKey) {
        return Calls.await(calls.append(
                name(), Append.ofValues(records).idempotencyKey(idempotencyKey), true, Function.identity()));
    }

    /**
     * Like {@link #append(List)}, but fails with WRONG_POSITION unless the first record gets the given position.
     *
     * @throws IllegalArgumentException if there are no records, or the position is less than 1
     */
    public long appendAt(long position, List<Bytes> records) {
        return Calls.await(calls.append(name(), Append.ofValues(records).at(position), true));
    }

    /**
     * Like {@link #append(List)}, but fails with WRONG_POSITION unless {@code last} is still the log's last record.
     * Unlike {@link #appendAt}, this method also detects a deletion or a restore since the record was read.
     */
    public long appendAfter(LogRecord last, List<Bytes> records) {
        return Calls.await(calls.append(name(), Append.ofValues(records).after(last), true));
    }

    /** Appends one record with its headers and tags, and returns its position. */
    public long append(NewRecord record) {
        return append(Append.of(record)).value();
    }

    /** Appends records under conditions, and returns the position of the first and the sequence number of the last. */
    public Sequenced<Long> append(Append append) {
        return Calls.await(calls.append(name(), append, true, Function.identity()));
    }

    /** Appends a record after a delay, and returns the ID of the delayed append. See {@link Append#delay(Duration)}. */
    public long appendLater(NewRecord record, Duration delay) {
        return append(Append.of(record).delay(delay)).sequence();
    }

    /** Removes a delayed append. Returns false if it has already been appended or cancelled. Needs read and write permission. */
    public boolean cancel(long id) {
        try {
            Calls.await(calls.change(
                    LogGrpc.getCancelAppendMethod(),
                    CancelAppendRequest.newBuilder().setLog(name()).setId(id).build()));
            return true;
        } catch (CairnException e) {
            if (e.kind() != CairnException.Kind.REJECTED) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Erases the value, headers and tags of a record. It keeps its position, sequence number and time, and its size counts
     * until it is trimmed. Reads return it as {@linkplain LogRecord#isRedacted redacted}, and consumers skip it. The bytes stay
     * on disk until {@link io.cairn.client.admin.Snapshots#purge} is called. Does nothing if the record is trimmed, and fails
     * with WRONG_POSITION if the log has not reached the position. Needs cluster version 9.
     */
    @Preview
    public Info redact(long position) {
        return Calls.await(async.redact(position));
    }

    /** Removes the log's own retention, so that it has that of a prefix, if there is one. Needs cluster version 9. */
    @Preview
    public Info inheritRetention() {
        return Calls.await(calls.change(
                LogGrpc.getInheritRetentionMethod(),
                InfoRequest.newBuilder().setLog(name()).build()));
    }

    /**
     * Removes the records before a position, and returns the state of the log afterwards. For example, {@code trim(10)}
     * removes the positions 1 to 9. It is not an error if the records are already trimmed. Fails with WRONG_POSITION if
     * the position is beyond the log's next position.
     */
    public Info trim(long before) {
        return Calls.await(async.trim(before));
    }

    /**
     * Replaces the log's retention, and returns the state of the log afterwards. The new retention takes effect immediately, and wins over that of a prefix even if it has no bounds.
     */
    public Info retain(Retention retention) {
        return Calls.await(async.retain(retention));
    }

    /**
     * Deletes the log with its records and its retention, and returns the state of the log before the deletion. The
     * log's readers fail with DELETED. The call fails with REJECTED if a cursor that
     * {@linkplain Cursor.Info#holdsRetention() holds retention} has not yet committed the log's last record.
     */
    public Info delete() {
        return Calls.await(async.delete());
    }

    /**
     * Like {@link #delete}, but deletes the log even if cursors have not committed all of its records. Those cursors
     * must be reset afterwards.
     */
    public Info forceDelete() {
        return Calls.await(async.forceDelete());
    }

    /** Returns the state of the log, which reflects every write that was acknowledged before this call. */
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
     * The asynchronous variant of {@link Log}. Its futures follow the contract of {@link Kv.Async}, with one exception.
     * An append blocks its caller while the client's append queue is full, and fails with OVERLOADED if the queue is
     * still full after the request timeout.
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
            return calls.append(name(), Append.ofValues(records).idempotencyKey(idempotencyKey), false);
        }

        /** See {@link Log#appendSequenced}. */
        public CompletableFuture<Sequenced<Long>> appendSequenced(List<Bytes> records, String idempotencyKey) {
            return calls.append(
                    name(), Append.ofValues(records).idempotencyKey(idempotencyKey), false, Function.identity());
        }

        /** See {@link Log#appendAt}. */
        public CompletableFuture<Long> appendAt(long position, List<Bytes> records) {
            return calls.append(name(), Append.ofValues(records).at(position), false);
        }

        /** See {@link Log#append(NewRecord)}. */
        public CompletableFuture<Long> append(NewRecord record) {
            return calls.append(name(), Append.of(record), false);
        }

        /** See {@link Log#append(Append)}. */
        public CompletableFuture<Sequenced<Long>> append(Append append) {
            return calls.append(name(), append, false, Function.identity());
        }

        /** See {@link Log#redact}. */
        @Preview
        public CompletableFuture<Info> redact(long position) {
            return calls.change(
                    LogGrpc.getRedactMethod(),
                    RedactRequest.newBuilder()
                            .setLog(name())
                            .setPosition(position)
                            .build());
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

        /** See {@link Log#forceDelete}. */
        @Preview
        public CompletableFuture<Info> forceDelete() {
            return calls.delete(name(), true);
        }

        /** See {@link Log#info}. */
        public CompletableFuture<Info> info() {
            return calls.info(name());
        }
    }
}
