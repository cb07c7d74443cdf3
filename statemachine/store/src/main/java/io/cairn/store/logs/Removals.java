package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the last trim of each log and the most recent deletions of logs, so that no reader silently skips removed
 * records. Each removal is keyed by the sequence number at which it happened, so a reader checks it only once.
 */
final class Removals {
    /** The maximum number of recorded deletions, which take about 3 MB. Named cursors do not depend on these rows. */
    static final int DELETIONS_MAX = 65_536;

    private static final Bytes DELETIONS = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("d"));

    /**
     * The number of recorded deletions.
     *
     * @param forgotten the sequence number of the last deletion that is no longer remembered, or 0 if there is none
     */
    private record Deletions(long count, long forgotten) {
        static Deletions load(RowTable table) {
            byte[] row = table.row(DELETIONS);
            return row == null
                    ? new Deletions(0, 0)
                    : ByteReader.parseRow(row, in -> new Deletions(in.readVarint(), in.readVarint()));
        }

        byte[] encode() {
            return new ByteWriter().writeVarint(count).writeVarint(forgotten).toArray();
        }
    }

    private Removals() {}

    /** Records a trim in place of the log's previous trim, and returns the new trim's sequence number. */
    static long trimmed(LogRows rows, LogHead log, LogRemoval trim) {
        return add(rows, UserDataRows.LOG_TRIM, log, trim);
    }

    static void deleted(LogRows rows, LogHead log, LogRemoval deletion) {
        add(rows, UserDataRows.LOG_DELETION, log, deletion);
        Deletions before = Deletions.load(rows.table());
        if (before.count < DELETIONS_MAX) {
            rows.put(DELETIONS, new Deletions(before.count + 1, before.forgotten).encode());
        } else {
            Bytes oldest = rows.table()
                    .first(LogRows.after(UserDataRows.LOG_DELETION, before.forgotten), 1)
                    .get(0)
                    .getKey();
            rows.delete(oldest);
            rows.put(DELETIONS, new Deletions(before.count, LogRows.suffix(oldest)).encode());
        }
    }

    private static long add(LogRows rows, UserDataRows kind, LogHead log, LogRemoval removal) {
        if (log.lastTrim() != 0) {
            rows.delete(key(UserDataRows.LOG_TRIM, log.lastTrim()));
        }
        long sequence = Sequences.take(rows.table(), 1);
        rows.put(key(kind, sequence), removal.write(new ByteWriter()).toArray());
        return sequence;
    }

    private static Bytes key(UserDataRows kind, long sequence) {
        return kind.key(UserDataRows.sortable(sequence));
    }

    /** See {@link LogView#lastDeletion}. */
    static long lastDeletion(RowTable table, String log) {
        AtomicLong last = new AtomicLong(Deletions.load(table).forgotten);
        table.scan(LogRows.after(UserDataRows.LOG_DELETION, last.get()), (key, row) -> {
            if (ByteReader.parseRow(row, LogRemoval::read).gap().log().equals(log)) {
                last.set(LogRows.suffix(key));
            }
            return true;
        });
        return last.get();
    }

    /** Returns the time of the log's last trimmed record, or 0 if there is none or its time is unknown. */
    static long lastTrimmedMillis(RowTable table, LogHead log) {
        byte[] row = log.lastTrim() == 0 ? null : table.row(key(UserDataRows.LOG_TRIM, log.lastTrim()));
        return row == null ? 0 : ByteReader.parseRow(row, LogRemoval::read).timeMillis();
    }

    /**
     * Checks the removals of one kind for a reader that starts from a timestamp.
     *
     * @param after a sequence number up to which all records are older than that time
     * @param examined called for each removal. It may throw to abort.
     * @throws GapException if these logs have lost a record that was appended at or after that time
     */
    static void checkSince(
            RowTable table, UserDataRows kind, LogSelector logs, long millis, long after, Runnable examined) {
        table.scan(LogRows.after(kind, after), (key, row) -> {
            examined.run();
            LogRemoval removal = ByteReader.parseRow(row, LogRemoval::read);
            if (removal.timeMillis() >= millis && logs.matches(removal.gap().log())) {
                throw new GapException(removal.gap());
            }
            return true;
        });
    }

    /**
     * Checks the removals for the reader of a single log.
     *
     * @throws GapException if the reader cannot continue without missing records
     */
    static void check(RowTable table, LogHead log, Bookmark reader) {
        LogSelector logs = LogSelector.log(log.name());
        if (!log.exists() || log.id() > reader.checked()) {
            checkDeletions(table, logs, reader);
        }
        byte[] row = log.lastTrim() > reader.checked() ? table.row(key(UserDataRows.LOG_TRIM, log.lastTrim())) : null;
        if (row != null) {
            check(row, logs, reader);
        }
    }

    /**
     * Checks the removals for the reader of a prefix. Examines up to {@link #DELETIONS_MAX} rows of each kind.
     *
     * @return the sequence number up to which removals were checked, or {@link Long#MAX_VALUE} if all were checked
     * @throws GapException if the reader cannot continue without missing records
     */
    static long check(RowTable table, LogSelector prefix, Bookmark reader) {
        checkDeletions(table, prefix, reader);
        return scan(table, UserDataRows.LOG_TRIM, prefix, reader);
    }

    private static void checkDeletions(RowTable table, LogSelector logs, Bookmark reader) {
        if (reader.checked() < Deletions.load(table).forgotten) {
            throw new GapException(new LogGap(LogGap.Kind.FORGOTTEN, "", 0));
        }
        scan(table, UserDataRows.LOG_DELETION, logs, reader);
    }

    private static long scan(RowTable table, UserDataRows kind, LogSelector logs, Bookmark reader) {
        AtomicLong rows = new AtomicLong();
        AtomicLong reached = new AtomicLong();
        table.scan(LogRows.after(kind, reader.checked()), (key, row) -> {
            check(row, logs, reader);
            reached.set(LogRows.suffix(key));
            return rows.incrementAndGet() < DELETIONS_MAX;
        });
        return rows.get() < DELETIONS_MAX ? Long.MAX_VALUE : reached.get();
    }

    private static void check(byte[] row, LogSelector logs, Bookmark reader) {
        LogRemoval removal = ByteReader.parseRow(row, LogRemoval::read);
        boolean isAccepted = removal.trimmedAt() != 0 && removal.trimmedAt() <= reader.checked();
        if ((isAccepted ? removal.upTo(0) : removal).stops(logs, reader.after())) {
            throw new GapException(removal.gap());
        }
    }
}
