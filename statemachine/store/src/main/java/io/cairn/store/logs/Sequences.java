package io.cairn.store.logs;

import io.cairn.common.Bytes;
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
 * Allocates sequence numbers, which give the commit order of the records of all logs. Creating a log, removing records
 * and acquiring a cursor take a number too. No number is allocated twice, not even after a restore.
 *
 * <pre>
 * 'l'    varint: the last number that was given out
 * 'j'    count (from:varint to:varint)*: each restore that led to this cluster skipped the numbers in between
 * 'r'    varint: the number of redactions since cluster version 10
 * 'o'    see {@link ChunkIndex}
 * </pre>
 */
public final class Sequences {
    private static final Bytes LAST = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("l"));
    private static final Bytes REDACTIONS = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("r"));
    private static final Bytes JUMPS = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("j"));

    /**
     * A restore derives its sequence number from the time that has passed since this date. The date precedes all such
     * restores.
     */
    private static final long EPOCH_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /**
     * A restore assumes that this many numbers were allocated per millisecond, which is more than any cluster sustains.
     * Until 2054, the numbers stay below 2^53, up to which JSON tools represent integers exactly.
     */
    private static final long NUMBERS_PER_MILLI = 10_000;

    /**
     * The minimum amount by which a restore raises the sequence number if the clock yields no higher number, for
     * example because it was set back. Allocating this many numbers takes eleven days at a million records per second.
     */
    private static final long JUMP_MIN = 1_000_000_000_000L;

    private record Jump(long from, long to) {}

    private Sequences() {}

    /** Returns the last allocated number, or 0 if there is none. */
    public static long last(RowTable table) {
        byte[] row = table.row(LAST);
        return row == null ? 0 : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    /** Allocates {@code count} consecutive numbers, and returns the first. */
    static long take(TableOverlay table, int count) {
        long last = last(table);
        setLast(table, last + count);
        return last + 1;
    }

    /** Returns a number that changes whenever records may have lost their tags. */
    static long redactions(RowTable table) {
        byte[] row = table.row(REDACTIONS);
        return row == null ? 0 : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    static void redacting(TableOverlay table) {
        table.put(
                REDACTIONS, new ByteWriter().writeVarint(redactions(table) + 1).toArray());
    }

    private static void setLast(TableOverlay table, long last) {
        table.put(LAST, new ByteWriter().writeVarint(last).toArray());
    }

    /**
     * Skips all numbers that may have been allocated since the backup, either by the source cluster or by a cluster
     * that was restored from the same backup earlier. The new number is derived from the clock, which advances faster
     * than clusters allocate numbers.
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
                : ByteReader.parseRow(row, in -> in.readList(() -> new Jump(in.readVarint(), in.readVarint())));
    }

    /** Returns the number that the last restore skipped to, or 0 if the cluster was never restored. */
    static long origin(RowTable table) {
        return jumps(table).stream().mapToLong(Jump::to).max().orElse(0);
    }

    /**
     * Returns why this cluster never allocated the number, which is either that it lies beyond the last number or that
     * a restore skipped it. Returns null if the number is part of this cluster's history.
     */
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
