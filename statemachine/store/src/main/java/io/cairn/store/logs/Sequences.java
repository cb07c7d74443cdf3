package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogGap;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives out sequence numbers, which order all records of all logs by their commits. Creating a log, removing records
 * and acquiring a cursor take a number too. No number is given out twice, not even after a restore.
 *
 * <pre>
 * 'l'    varint: the last number that was given out
 * 'j'    count (from:varint to:varint)*: each restore that led to this cluster skipped the numbers in between
 * </pre>
 */
public final class Sequences {
    private static final Bytes LAST = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("l"));
    private static final Bytes JUMPS = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("j"));

    /** No cluster derived a number from the clock before this date. */
    private static final long EPOCH_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /** A higher rate than any cluster sustains. Numbers stay below 2^53, which JSON tools keep exact, until 2054. */
    private static final long NUMBERS_PER_MILLI = 10_000;

    /** Added to the jump of a restore whose clock is behind that of an earlier one: eleven days at a million records a second. */
    private static final long JUMP_MIN = 1_000_000_000_000L;

    private record Jump(long from, long to) {}

    private Sequences() {}

    /** The last number that was given out; 0 at first. */
    public static long last(RowTable table) {
        byte[] row = table.row(LAST);
        return row == null ? 0 : MetaRows.parse(row, ByteReader::readVarint);
    }

    /** Returns the first of as many new numbers. */
    static long take(TableOverlay table, int count) {
        long last = last(table);
        setLast(table, last + count);
        return last + 1;
    }

    private static void setLast(TableOverlay table, long last) {
        table.put(LAST, new ByteWriter().writeVarint(last).toArray());
    }

    /**
     * Skips all numbers that the cluster of a backup may have given out since, and that any cluster restored from it
     * earlier may have. The clock advances faster than clusters give out numbers.
     */
    public static void restore(TableOverlay table, long nowMillis) {
        long from = last(table);
        long byClock = Math.max(0, nowMillis - EPOCH_MILLIS) * NUMBERS_PER_MILLI;
        long to = byClock > from ? byClock : from + JUMP_MIN + byClock;
        List<Jump> jumps = new ArrayList<>(jumps(table));
        jumps.add(new Jump(from, to));
        ByteWriter out = new ByteWriter().writeVarint(jumps.size());
        jumps.forEach(jump -> out.writeVarint(jump.from).writeVarint(jump.to));
        table.put(JUMPS, out.toArray());
        setLast(table, to);
    }

    private static List<Jump> jumps(RowTable table) {
        byte[] row = table.row(JUMPS);
        return row == null
                ? List.of()
                : MetaRows.parse(row, in -> in.readList(() -> new Jump(in.readVarint(), in.readVarint())));
    }

    /** The number after which this cluster began; 0 unless it was restored. */
    static long origin(RowTable table) {
        return jumps(table).stream().mapToLong(Jump::to).max().orElse(0);
    }

    /** Why the number is no place in this cluster's history; null if it is one. */
    static @Nullable LogGap gapAt(RowTable table, long sequence) {
        long last = last(table);
        if (sequence > last) {
            return new LogGap(LogGap.Kind.BEYOND_END, "", last);
        }
        for (Jump jump : jumps(table)) {
            if (jump.from < sequence && sequence < jump.to) {
                return new LogGap(LogGap.Kind.RESTORED, "", jump.from);
            }
        }
        return null;
    }
}
