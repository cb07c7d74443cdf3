package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.ByteReader;
import io.cairn.statemachine.ByteWriter;
import io.cairn.statemachine.LogInfo;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How much the logs and the state machine hold. Kept up to date in a row of its own, as six varints, so that the quota
 * can count what is live rather than what RocksDB has not yet dropped.
 *
 * @param logs that were ever written
 * @param records in all logs, not counting trimmed ones
 * @param recordBytes the sum of their lengths
 * @param machineKeys the state machine's own keys
 * @param timers the state machine's pending timers
 * @param machineBytes the lengths of its keys and values, and of the rows of its timers
 */
public record ApplicationUsage(
        long logs, long records, long recordBytes, long machineKeys, long timers, long machineBytes) {
    public static final ApplicationUsage NONE = new ApplicationUsage(0, 0, 0, 0, 0, 0);

    /** About what a log's head and its expiry timer take. */
    private static final long PER_LOG = 256;

    /** About what RocksDB adds to a row. Without it, empty records would be free. */
    private static final long PER_ROW = 16;

    private static final Bytes KEY = ApplicationRows.USAGE.key();

    /** What counts against the quota. */
    public long bytes() {
        return PER_LOG * logs + PER_ROW * (records + machineKeys + timers) + recordBytes + machineBytes;
    }

    static ApplicationUsage read(RowTable table) {
        byte[] row = table.row(KEY);
        return row == null ? NONE : MetaRows.parse(row, ApplicationUsage::decode);
    }

    private static ApplicationUsage decode(ByteReader in) {
        return new ApplicationUsage(
                in.readVarint(), in.readVarint(), in.readVarint(), in.readVarint(), in.readVarint(), in.readVarint());
    }

    private byte[] encode() {
        ByteWriter out = new ByteWriter().writeVarint(logs).writeVarint(records).writeVarint(recordBytes);
        return out.writeVarint(machineKeys)
                .writeVarint(timers)
                .writeVarint(machineBytes)
                .toArray();
    }

    /** Call at the end of an entry. Costs a lookup for each changed row that is not a chunk. */
    static void update(TableOverlay entry, RowTable stored) {
        if (entry.changes().isEmpty()) {
            return;
        }
        ApplicationUsage change = NONE;
        for (Map.Entry<Bytes, Optional<byte[]>> row : entry.changes().entrySet()) {
            Bytes key = row.getKey();
            if (!ApplicationRows.LOG_CHUNK.includes(key)) {
                change = change.plus(1, of(key, row.getValue().orElse(null))).plus(-1, of(key, stored.row(key)));
            }
        }
        if (!change.equals(NONE)) {
            entry.put(KEY, read(stored).plus(1, change).encode());
        }
    }

    /** A log's head stands for its chunks. */
    private static ApplicationUsage of(Bytes key, byte @Nullable [] row) {
        if (row == null) {
            return NONE;
        }
        if (ApplicationRows.LOG_HEAD.includes(key)) {
            LogInfo log = LogHead.decode("", row).info();
            return new ApplicationUsage(1, log.next() - log.first(), log.bytes(), 0, 0, 0);
        }
        long bytes = key.length() - 1L + row.length;
        if (ApplicationRows.MACHINE_KEY.includes(key)) {
            return new ApplicationUsage(0, 0, 0, 1, 0, bytes);
        }
        return ApplicationRows.MACHINE_TIMER.includes(key)
                ? new ApplicationUsage(0, 0, 0, 0, Timers.isIdKey(key) ? 1 : 0, bytes)
                : NONE;
    }

    private ApplicationUsage plus(int sign, ApplicationUsage other) {
        return new ApplicationUsage(
                logs + sign * other.logs,
                records + sign * other.records,
                recordBytes + sign * other.recordBytes,
                machineKeys + sign * other.machineKeys,
                timers + sign * other.timers,
                machineBytes + sign * other.machineBytes);
    }
}
