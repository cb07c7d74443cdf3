package io.cairn.client;

import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorState;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.client.internal.engine.Problems;
import io.cairn.common.Preview;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A subscriber whose position is stored in the cluster. The position advances in the same transaction as the consumer's
 * writes, so each record takes effect exactly once, even if the consumer crashes. {@link LogSource#cursor} creates or
 * acquires a cursor.
 *
 * <pre>{@code
 * try (Cursor billing = client.logs("order/").cursor("billing")) {
 *     while (true) {
 *         LogRecord order = billing.next();
 *         billing.commit(order, Op.append("invoices", invoiceFor(order)));
 *     }
 * }
 * }</pre>
 *
 * <p>Committing a record also commits all earlier records. After a failed commit, either commit the same record again,
 * or close the cursor and acquire it again. The cursor then continues after the last commit that took effect.
 * {@link LogSource#consume(String, CursorConsumer.RecordHandler)} does this automatically.
 *
 * <p>If another consumer acquires the cursor, or the cursor is reset or deleted, {@link #next} and {@link #poll} fail
 * with FENCED within a few seconds.
 */
public final class Cursor implements Follower {
    private final LogCalls calls;
    private final CursorName name;
    private final CursorResponse acquired;
    private final LogSubscriber records;

    /** The sequence numbers of the commits that were begun and have not succeeded. Guarded by this. */
    private final NavigableSet<Long> unconfirmed = new TreeSet<>();

    /** The sequence number of the last commit that has succeeded. Guarded by this. */
    private long confirmed;

    /** The sequence number of the last record that was returned. */
    private volatile long delivered;

    Cursor(LogCalls calls, CursorName name, CursorResponse acquired, LogSubscriber records) {
        this.calls = calls;
        this.name = name;
        this.acquired = acquired;
        this.records = records;
        this.confirmed = acquired.getAfter();
    }

    /**
     * The state of a cursor.
     *
     * @param name the cursor's name
     * @param logs the name of the cursor's log, or the prefix of its logs
     * @param isPrefix whether the cursor reads all logs with a prefix
     * @param after the sequence number of the last committed record
     * @param lag the number of records after the last committed record
     * @param lagIncomplete whether the cursor is so far behind that the lag is only a lower bound
     * @param oldest the time of the oldest record that is not committed yet
     * @param error the reason why the cursor must be reset, or empty if it can continue
     * @param holdsRetention whether {@link Log.Retention#waitingForCursors()} and {@link Log#delete()} take this cursor
     *     into account. This is true once a user with write permission on the cursor's logs has acquired, reset or
     *     {@linkplain LogSource#protectCursor protected} it, or has made the retention of one of those logs wait.
     * @param shards the number of shards. The other components describe all shards together.
     * @param deadLetters the number of records that the cursor's consumers have given up on
     * @param failures the highest number of failed attempts to process the next record of a shard
     * @param stalled for how long a shard has stayed before one record, although a consumer holds it or has failed on that record
     * @param tag the tag of the records that the cursor consumes, or empty for all records
     * @param queue the jobs if the cursor is a work queue. They are part of its lag, and its oldest record is that of the oldest job.
     * @param state whether the cursor needs attention
     * @param cause why it does, as text for people, or an empty string
     */
    public record Info(
            String name,
            String logs,
            boolean isPrefix,
            long after,
            long lag,
            boolean lagIncomplete,
            Optional<Instant> oldest,
            Optional<String> error,
            boolean holdsRetention,
            int shards,
            long deadLetters,
            long failures,
            Duration stalled,
            String tag,
            Optional<Jobs> queue,
            State state,
            String cause) {
        /** Returns whether {@link #failures} has reached the number at which a consumer reports itself as blocked. */
        public boolean keepsFailing() {
            return failures >= Problems.BLOCKING_FAILURES;
        }

        static Info of(CursorSummary wire) {
            CursorName cursor = wire.getCursor();
            return new Info(
                    cursor.getName(),
                    cursor.hasPrefix() ? cursor.getPrefix() : cursor.getLog(),
                    cursor.hasPrefix(),
                    wire.getAfter(),
                    wire.getLag(),
                    wire.getLagIncomplete(),
                    Optional.of(wire.getOldestTimeMs())
                            .filter(millis -> millis > 0)
                            .map(Instant::ofEpochMilli),
                    Optional.of(wire.getError()).filter(text -> !text.isEmpty()),
                    !wire.getIgnoredByRetention(),
                    Math.max(1, wire.getShards()),
                    wire.getDeadLetters(),
                    wire.getFailures(),
                    Duration.ofMillis(wire.getStalledMs()),
                    cursor.getTag(),
                    wire.hasQueue()
                            ? Optional.of(new Jobs(
                                    wire.getQueue().getInFlight(),
                                    wire.getQueue().getWaiting()))
                            : Optional.empty(),
                    State.of(wire),
                    wire.getState() == CursorState.UNREPORTED ? wire.getError() : wire.getStateCause());
        }
    }

    /** The state of a cursor or queue, as the peer has determined it. */
    @Preview
    public enum State {
        /** No record or job is left. */
        CAUGHT_UP,
        /** Records or jobs are left, and nothing is known to keep them from being processed. */
        BEHIND,
        /**
         * A record has failed ten times, a consumer has spent a minute on one record, a handler of a job hangs, or a worker
         * cannot commit.
         */
        BLOCKED,
        /** A work queue has had jobs for a minute, and no worker has held any. */
        NO_WORKERS,
        /** Records were removed before the cursor had passed them. See {@link LogSource#skipRemoved}. */
        NEEDS_RESET,
        /** The peer reports no state, or one that this client does not know. */
        UNKNOWN;

        private static State of(CursorSummary wire) {
            return switch (wire.getState()) {
                case CAUGHT_UP -> CAUGHT_UP;
                case BEHIND -> BEHIND;
                case BLOCKED -> BLOCKED;
                case NO_WORKERS -> NO_WORKERS;
                case NEEDS_RESET -> NEEDS_RESET;
                case UNREPORTED, UNRECOGNIZED -> wire.getError().isEmpty() ? UNKNOWN : NEEDS_RESET;
            };
        }
    }

    /**
     * The open jobs of a work queue.
     *
     * @param inFlight the number of jobs that workers hold
     * @param waiting the number of jobs that wait for another attempt
     */
    public record Jobs(long inFlight, long waiting) {}

    /** A cursor move within a transaction. It reports the transaction's outcome to the cursor. */
    record Move(Cursor cursor, long sequence) {
        /**
         * Marks the moves as in flight, and returns the moves that no earlier commit has attempted.
         *
         * @throws CairnException if a move would pass a record whose own commit has not succeeded
         */
        static List<Move> begin(List<Move> moves) {
            moves.forEach(move -> move.cursor.requireConfirmedBefore(move.sequence));
            return moves.stream()
                    .filter(move -> move.cursor.begun(move.sequence))
                    .toList();
        }

        void succeeded() {
            cursor.confirmed(sequence);
        }

        /**
         * Called when the transaction has completed normally. If the transaction took a branch without this move, the
         * caller chose not to commit the record, so the move no longer blocks later commits.
         */
        void withdraw() {
            cursor.withdrawn(sequence);
        }
    }

    private synchronized void requireConfirmedBefore(long sequence) {
        Long earlier = unconfirmed.lower(sequence);
        if (earlier != null) {
            throw new CairnException(
                    CairnException.Kind.REJECTED,
                    CairnException.Applied.NO,
                    "this commit would skip the record with sequence number " + earlier
                            + ", whose commit has not succeeded; commit that record, or acquire the cursor again",
                    null);
        }
    }

    private synchronized boolean begun(long sequence) {
        return sequence > confirmed && unconfirmed.add(sequence);
    }

    private synchronized void withdrawn(long sequence) {
        unconfirmed.remove(sequence);
    }

    private synchronized void confirmed(long sequence) {
        confirmed = Math.max(confirmed, sequence);
        unconfirmed.remove(sequence);
    }

    /** Returns the sequence number after which this consumer started reading, or 0 for a new cursor. */
    public long startedAfter() {
        return acquired.getAfter();
    }

    /**
     * Atomically moves the cursor past a record and runs the operations. Thread-safe.
     *
     * @return the transaction's result, which lists the result of the move and then the results of the operations
     * @throws CairnException with FENCED if another consumer has acquired the cursor, or the cursor was reset, deleted
     *     or restored. The kind is REJECTED if the cursor has already passed the record, or if the commit of an earlier
     *     record has failed or is still in flight.
     * @throws IllegalArgumentException if this cursor has not returned the record
     */
    public Kv.TxnResult commit(LogRecord record, Op... operations) {
        return calls.commit(Txn.when().then(movePast(record)).then(operations));
    }

    /**
     * Returns an operation that moves the cursor past a record, as {@link #commit} does. Use it to commit in a
     * transaction with conditions. The operation's result is a {@link Kv.MoveResult}. Thread-safe.
     *
     * @throws IllegalArgumentException if this cursor has not returned the record
     */
    public Op movePast(LogRecord record) {
        boolean own = name.hasPrefix()
                ? record.log().startsWith(name.getPrefix())
                : record.log().equals(name.getLog());
        if (!own || record.sequence() > Math.max(delivered, startedAfter())) {
            throw new IllegalArgumentException("the cursor " + name.getName() + " has not returned record "
                    + record.position() + " of the log " + record.log());
        }
        return Op.move(
                MoveCursorRequest.newBuilder()
                        .setCursor(name)
                        .setEpoch(acquired.getEpoch())
                        .setAfter(record.sequence())
                        .build(),
                new Move(this, record.sequence()));
    }

    @Override
    public LogRecord next() throws InterruptedException {
        return delivering(records.next());
    }

    @Override
    public Optional<LogRecord> poll(Duration timeout) throws InterruptedException {
        return records.poll(timeout).map(this::delivering);
    }

    private LogRecord delivering(LogRecord record) {
        delivered = record.sequence();
        return record;
    }

    @Preview
    @Override
    public Checkpoint checkpoint() {
        return records.checkpoint();
    }

    @Override
    public boolean isConnected() {
        return records.isConnected();
    }

    /** Stops reading. The cursor and its position remain stored in the cluster. */
    @Override
    public void close() {
        records.close();
    }
}
