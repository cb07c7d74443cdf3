package io.cairn.client;

import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.MoveCursorRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A follower whose place is kept in the cluster, and moves in the same transaction as its consumer's writes. So each
 * record takes effect exactly once, however often the consumer dies. {@link LogSource#cursor} creates it.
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
 * <p>Committing a record commits all before it. After any failure, close the cursor and acquire it again, which continues
 * after the last commit that took effect.
 */
public final class Cursor implements Follower {
    private final LogCalls calls;
    private final CursorName name;
    private final CursorResponse acquired;
    private final Follower records;

    Cursor(LogCalls calls, CursorName name, CursorResponse acquired, Follower records) {
        this.calls = calls;
        this.name = name;
        this.acquired = acquired;
        this.records = records;
    }

    /**
     * The state of a cursor.
     *
     * @param logs the name of its log, or its prefix
     * @param after the sequence number of the last record that was committed
     * @param lag the number of records after that
     * @param lagIncomplete whether the cursor is so far behind that the lag is only a lower bound
     * @param oldest the time of the first of those records
     * @param error why the cursor must be reset; empty if it can go on
     */
    public record Info(
            String name,
            String logs,
            boolean isPrefix,
            long after,
            long lag,
            boolean lagIncomplete,
            Optional<Instant> oldest,
            Optional<String> error) {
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
                    Optional.of(wire.getError()).filter(text -> !text.isEmpty()));
        }
    }

    /** The sequence number after which this consumer began; 0 for a new cursor. */
    public long startedAfter() {
        return acquired.getAfter();
    }

    /**
     * Moves the cursor past a record and runs the operations, all or nothing. Thread-safe.
     *
     * @return the result of the move, and then those of the operations
     * @throws CairnException FENCED if another consumer has acquired the cursor, or it was reset, deleted or restored;
     *     REJECTED if it has already passed the record
     */
    public Kv.TxnResult commit(LogRecord record, Op... operations) {
        return calls.commit(Txn.when().then(movePast(record)).then(operations));
    }

    /** The move of {@link #commit}, for a transaction with conditions; returns a {@link Kv.MoveResult}. Thread-safe. */
    public Op movePast(LogRecord record) {
        return Op.move(MoveCursorRequest.newBuilder()
                .setCursor(name)
                .setEpoch(acquired.getEpoch())
                .setAfter(record.sequence())
                .build());
    }

    @Override
    public LogRecord next() throws InterruptedException {
        return records.next();
    }

    @Override
    public Optional<LogRecord> poll(Duration timeout) throws InterruptedException {
        return records.poll(timeout);
    }

    @Override
    public boolean isConnected() {
        return records.isConnected();
    }

    /** Stops following. The cursor stays in the cluster. */
    @Override
    public void close() {
        records.close();
    }
}
