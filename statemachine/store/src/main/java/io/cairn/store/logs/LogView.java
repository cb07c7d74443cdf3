package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.RestorePause;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The logs and cursors of a {@link View}, usable until the view is closed. Thread-safe. */
public final class LogView {
    private final Supplier<RowTable> table;

    public LogView(Supplier<RowTable> table) {
        this.table = table;
    }

    /**
     * @param sequence the record's place among the records of all logs; see {@link Sequences}
     * @param timeMillis the time of the entry that appended the record, in milliseconds since the epoch
     */
    public record LogRecord(String log, long position, long sequence, long timeMillis, Bytes value) {}

    /**
     * @param after the sequence number of the last record that was consumed
     * @param gap what keeps the cursor from going on; null if nothing does
     * @param holdsRetention whether a retention that waits for cursors waits for this one
     */
    public record Cursor(CursorId id, long after, @Nullable LogGap gap, boolean holdsRetention) {}

    /** Returns a log's positions, size and retention. Costs one lookup. */
    public LogInfo info(String name) {
        return LogHead.load(table.get(), name).info();
    }

    /** The number that tells a log from earlier and later logs with its name; it rises with each. 0 if the log does not exist. Costs one lookup. */
    public long id(String name) {
        return LogHead.load(table.get(), name).id();
    }

    /** The sequence number of the last deletion that may have been that of a log with this name; 0 if there was none. Costs a scan. */
    public long lastDeletion(String name) {
        return Removals.lastDeletion(table.get(), name);
    }

    /** The last sequence number that was given out. Costs one lookup. */
    public long lastSequence() {
        return Sequences.last(table.get());
    }

    /** Visits the logs whose names are in the range, in order, until the visitor returns false. */
    public void list(KeyRange names, Predicate<LogInfo> visitor) {
        table.get()
                .scan(
                        UserDataRows.LOG_HEAD.range(names),
                        (key, row) -> visitor.test(
                                LogHead.decode(UserDataRows.name(key).text(), row)
                                        .info()));
    }

    /** All cursors; their number is bounded. */
    public List<Cursor> cursors() {
        return CursorRow.all(table.get()).stream()
                .map(row ->
                        new Cursor(row.id(), row.after(), row.gap(), row.owner().holdsRetention()))
                .toList();
    }

    /** Whether the cursor exists, and has been neither acquired nor reset since it got this epoch. Costs one lookup. */
    public boolean hasEpoch(CursorId cursor, long epoch) {
        CursorRow row = CursorRow.load(table.get(), cursor);
        return row != null && row.epoch() == epoch;
    }

    /** Returns a reader of these logs. It is not thread-safe. */
    public LogReader reader(LogSelector logs) {
        RowTable rows = table.get();
        return logs.isPrefix()
                ? new PrefixReader(rows, logs)
                : new SingleLogReader(rows, LogHead.load(rows, logs.text()));
    }

    /** What a restore holds back, or would if the cluster began at this time. Reads a chunk or a few of each such log. */
    public Overdue overdue(long nowMillis) {
        return Overdue.at(table.get(), nowMillis, Long.MAX_VALUE);
    }

    /** What is held back since a restore. Costs one lookup. */
    public RestorePause hold() {
        return RestorePause.of(table.get());
    }
}
