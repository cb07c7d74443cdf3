package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.model.LogInfo;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The logs of a {@link View}, usable until the view is closed. Thread-safe. */
public final class LogView {
    private final Supplier<RowTable> table;

    public LogView(Supplier<RowTable> table) {
        this.table = table;
    }

    /** @param timeMillis the time of the entry that appended the record, in milliseconds since the epoch */
    public record LogRecord(long position, long timeMillis, Bytes value) {}

    /** Returns a log's positions, size and retention. Costs one lookup. */
    public LogInfo info(String name) {
        return LogHead.load(table.get(), name).info();
    }

    /** Visits the logs that were ever written and whose names are in the range, in order, until the visitor returns false. */
    public void list(KeyRange names, Predicate<LogInfo> visitor) {
        table.get()
                .scan(
                        UserDataRows.LOG_HEAD.range(names),
                        (key, row) -> visitor.test(
                                LogHead.decode(UserDataRows.name(key).text(), row)
                                        .info()));
    }

    /**
     * Visits records in order, until the visitor returns false or the log ends. The cost depends only on what is visited.
     *
     * @param log the result of {@link #info} in this view
     * @param from the position to start at; at least the log's first position
     */
    public void read(LogInfo log, long from, Predicate<LogRecord> visitor) {
        if (from < log.first()) {
            throw new IllegalArgumentException("position " + from + " is trimmed");
        }
        Reader reader = new Reader(log.name(), from, visitor);
        table.get().scan(Chunk.range(log.name(), from, log.next()), (key, row) -> reader.visit(Chunk.decode(row)));
        if (reader.wanted && reader.position < log.next()) {
            throw Chunk.missing(log.name(), reader.position);
        }
    }

    private static final class Reader {
        private final String log;
        private final Predicate<LogRecord> visitor;
        private long position;
        private boolean wanted = true;

        Reader(String log, long from, Predicate<LogRecord> visitor) {
            this.log = log;
            this.position = from;
            this.visitor = visitor;
        }

        boolean visit(Chunk chunk) {
            if (chunk.first() > position) {
                throw Chunk.missing(log, position);
            }
            for (; wanted && position < chunk.next(); position++) {
                wanted = visitor.test(new LogRecord(position, chunk.timeMillis(), chunk.record(position)));
            }
            return wanted;
        }
    }
}
