package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.logs.LogHead;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogInfo;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How much the logs and the state machine hold. Kept up to date in a row of its own, as six varints, so that the quota
 * can count what is live rather than what RocksDB has not yet dropped.
 *
 * @param logs the number of logs that were ever written
 * @param records in all logs, not counting trimmed ones
 * @param recordBytes the sum of their lengths
 * @param machineKeys the state machine's own keys
 * @param timers the state machine's pending timers
 * @param machineBytes the lengths of its keys and values, and of the rows of its timers
 */
public record UserDataUsage(
        long logs, long records, long recordBytes, long machineKeys, long timers, long machineBytes) {
    public static final UserDataUsage NONE = new UserDataUsage(0, 0, 0, 0, 0, 0);

    /** About what a log's head and its expiry timer take. */
    private static final long PER_LOG = 256;

    /** About what RocksDB adds to a row. Without it, empty records would be free. */
    private static final long PER_ROW = 16;

    private static final Bytes KEY = UserDataRows.USAGE.key();

    /** What counts against the quota. */
    public long bytes() {
        return PER_LOG * logs + PER_ROW * (records + machineKeys + timers) + recordBytes + machineBytes;
    }

    static UserDataUsage read(RowTable table) {
        byte[] row = table.row(KEY);
        return row == null ? NONE : MetaRows.parse(row, UserDataUsage::decode);
    }

    private static UserDataUsage decode(ByteReader in) {
        return new UserDataUsage(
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
        UserDataUsage change = NONE;
        for (Map.Entry<Bytes, Optional<byte[]>> row : entry.changes().entrySet()) {
            Bytes key = row.getKey();
            if (!UserDataRows.LOG_CHUNK.includes(key)) {
                change = change.plus(1, of(key, row.getValue().orElse(null))).plus(-1, of(key, stored.row(key)));
            }
        }
        if (!change.equals(NONE)) {
            entry.put(KEY, read(stored).plus(1, change).encode());
        }
    }

    /** A log's head stands for its chunks. */
    private static UserDataUsage of(Bytes key, byte @Nullable [] row) {
        if (row == null) {
            return NONE;
        }
        if (UserDataRows.LOG_HEAD.includes(key)) {
            LogInfo log = LogHead.decode("", row).info();
            return new UserDataUsage(1, log.next() - log.first(), log.bytes(), 0, 0, 0);
        }
        long bytes = key.length() - 1L + row.length;
        if (UserDataRows.MACHINE_KEY.includes(key)) {
            return new UserDataUsage(0, 0, 0, 1, 0, bytes);
        }
        return UserDataRows.MACHINE_TIMER.includes(key)
                ? new UserDataUsage(0, 0, 0, 0, Timers.isIdKey(key) ? 1 : 0, bytes)
                : NONE;
    }

    private UserDataUsage plus(int sign, UserDataUsage other) {
        return new UserDataUsage(
                logs + sign * other.logs,
                records + sign * other.records,
                recordBytes + sign * other.recordBytes,
                machineKeys + sign * other.machineKeys,
                timers + sign * other.timers,
                machineBytes + sign * other.machineBytes);
    }
}
