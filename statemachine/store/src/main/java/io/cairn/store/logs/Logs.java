package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Operation.Append;
import io.cairn.store.command.Operation.LogWrite;
import io.cairn.store.command.Operation.Retain;
import io.cairn.store.command.Operation.Trim;
import io.cairn.store.command.Outcome;
import io.cairn.store.engine.Overlay;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.Retention;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/** Applies one entry's writes to logs, and enforces the logs' retention. */
public final class Logs {
    /**
     * A trim of at least this size writes one range tombstone. Smaller trims delete their rows individually, which is
     * cheap, because many range tombstones would slow down reads.
     */
    private static final long DISCARD_BYTES_MIN = 1 << 20;

    /**
     * The bytes that a record counts towards {@link #DISCARD_BYTES_MIN} in addition to its length, since each record
     * may be in a separate row.
     */
    private static final long RECORD_OVERHEAD = 256;

    /** Expired records are trimmed at most this often, so that a busy log does not need a Raft log entry per record. */
    private static final long EXPIRY_INTERVAL_MILLIS = 1000;

    private final Overlay state;
    private final TableOverlay table;
    private final Timers expiries;
    private final long nowMillis;
    private final LongConsumer budget;
    private final Set<String> appended = new HashSet<>();

    /** @param budget a callback that is charged with the heap bytes that a row is about to use; may throw */
    public Logs(Overlay state, long nowMillis, LongConsumer budget) {
        this.state = state;
        this.table = state.userData();
        this.expiries = new Timers(table, UserDataRows.LOG_EXPIRY, budget);
        this.nowMillis = nowMillis;
        this.budget = budget;
    }

    /** The logs that the entry may have appended to. */
    public Set<String> appended() {
        return appended;
    }

    public Timers expiries() {
        return expiries;
    }

    public boolean exists(String name) {
        return table.row(LogHead.key(name)) != null;
    }

    /** @throws AbortException for a wrong position */
    public Outcome write(LogWrite write) {
        LogHead log = LogHead.load(table, write.log());
        if (write instanceof Append append) {
            require(append.expected() == 0 || append.expected() == log.next(), log);
            append(log, append.records());
            return new Outcome.Appended(state.revision(), log.next());
        }
        if (write instanceof Trim trim) {
            require(trim.before() <= log.next(), log);
            log = trim.before() > log.first() ? save(trim(log, trim.before())) : log;
        } else {
            log = expire(log.with(((Retain) write).retention()));
        }
        return new Outcome.Trimmed(state.revision(), log.info());
    }

    private static void require(boolean matches, LogHead log) {
        if (!matches) {
            throw new AbortException(revision -> new Outcome.WrongPosition(revision, log.name(), log.next()));
        }
    }

    /** Returns the record's position. */
    public long append(String name, Bytes record) {
        LogHead log = LogHead.load(table, name);
        append(log, List.of(record));
        return log.next();
    }

    private void append(LogHead before, Iterable<Bytes> records) {
        LogHead log = before;
        for (Iterator<Bytes> rest = records.iterator(); rest.hasNext(); ) {
            Chunk chunk = new Chunk(log.next(), log.nextOffset(), nowMillis, nextChunk(rest));
            put(Chunk.key(log.name(), chunk.next() - 1), chunk.encode());
            log = log.after(chunk);
        }
        if (before.isEmpty()) {
            scheduleExpiry(log);
        }
        save(exceedsSize(log, log.first(), log.firstOffset()) ? trim(log, firstRetained(log)) : log);
        appended.add(log.name());
    }

    private static List<Bytes> nextChunk(Iterator<Bytes> rest) {
        List<Bytes> records = new ArrayList<>();
        for (long bytes = 0; rest.hasNext() && bytes < Chunk.BYTES_GOAL && records.size() < Chunk.RECORDS_MAX; ) {
            Bytes record = rest.next();
            records.add(record);
            bytes += record.length();
        }
        return records;
    }

    /** Runs a timer of {@link #expiries}. */
    public void expire(Bytes name) {
        expire(LogHead.load(table, name.text()));
    }

    private LogHead expire(LogHead before) {
        LogHead log = trim(before, firstRetained(before));
        scheduleExpiry(log);
        return save(log);
    }

    private void scheduleExpiry(LogHead log) {
        long age = log.retention().ageMillis();
        if (age > 0 && !log.isEmpty()) {
            long oldest = Chunk.at(table, log, log.first()).timeMillis();
            long due = oldest + Math.min(age, Long.MAX_VALUE - oldest);
            expiries.schedule(Bytes.utf8(log.name()), Math.max(due, nowMillis + EXPIRY_INTERVAL_MILLIS));
        }
    }

    /**
     * Finds the first position that the retention keeps, by exponential search. Takes one step after an append, and a
     * logarithmic number of steps when a retention is set on a long log.
     */
    private long firstRetained(LogHead log) {
        long low = log.first();
        long high = log.next();
        for (long step = 0; low < high; ) {
            Chunk chunk = Chunk.at(table, log, Math.min(low + step, (low + high) >>> 1));
            long retained = firstRetained(log, chunk);
            if (retained == chunk.next()) {
                low = retained;
                step = Math.min(2 * step + 1, high - low);
            } else if (retained == chunk.first() && retained > low) {
                high = retained;
            } else {
                return Math.max(low, retained);
            }
        }
        return low;
    }

    /**
     * Returns the first position in the chunk that the retention keeps, or the position after the chunk if it keeps
     * none.
     */
    private long firstRetained(LogHead log, Chunk chunk) {
        long age = log.retention().ageMillis();
        if (age > 0 && nowMillis - chunk.timeMillis() >= age) {
            return chunk.next();
        }
        long position = chunk.first();
        for (long offset = chunk.offset(); position < chunk.next() && exceedsSize(log, position, offset); position++) {
            offset += chunk.record(position).length();
        }
        return position;
    }

    /** Whether the log would be too long if it began at this position and offset. */
    private static boolean exceedsSize(LogHead log, long position, long offset) {
        Retention retention = log.retention();
        return retention.records() > 0 && log.next() - position > retention.records()
                || retention.bytes() > 0 && log.nextOffset() - offset > retention.bytes();
    }

    /** @param before the new first position, between the log's first and next positions, inclusive */
    private LogHead trim(LogHead log, long before) {
        long offset = before == log.next()
                ? log.nextOffset()
                : Chunk.at(table, log, before).offsetOf(before);
        KeyRange chunks = Chunk.range(log.name(), log.first(), before);
        if (offset - log.firstOffset() + RECORD_OVERHEAD * (before - log.first()) >= DISCARD_BYTES_MIN) {
            table.discard(chunks);
        } else {
            table.scan(chunks, (key, row) -> {
                budget.accept(EntryBudget.changeOf(key));
                table.delete(key);
                return true;
            });
        }
        return log.from(before, offset);
    }

    private LogHead save(LogHead log) {
        put(LogHead.key(log.name()), log.encode());
        return log;
    }

    private void put(Bytes key, byte[] row) {
        budget.accept(EntryBudget.changeOf(key) + row.length);
        table.put(key, row);
    }
}
