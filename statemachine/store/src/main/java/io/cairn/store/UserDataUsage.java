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
import io.cairn.store.session.IdempotencyKeys;
import io.cairn.store.timer.Timers;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The amount of data in the logs and the state machine. The store tracks these totals so that the quota counts only
 * live data, and not obsolete data that RocksDB has yet to drop. The totals are stored in a dedicated row, as six or
 * eight varints.
 *
 * @param logs the number of logs
 * @param records the number of records in all logs, excluding trimmed records
 * @param recordBytes the total length of the records
 * @param machineKeys the number of the state machine's own keys
 * @param timers the number of the state machine's pending timers
 * @param machineBytes the total length of the state machine's keys, values and timer rows, and of all idempotency keys
 * @param failedTimers the number of the state machine's timers that have failed and are kept
 * @param idempotencyBytes the part of {@code machineBytes} that idempotency keys use, excluding keys that were stored
 *     before cluster version 7
 */
public record UserDataUsage(
        long logs,
        long records,
        long recordBytes,
        long machineKeys,
        long timers,
        long machineBytes,
        long failedTimers,
        long idempotencyBytes) {
    public static final UserDataUsage NONE = new UserDataUsage(0, 0, 0, 0, 0, 0);

    /** The approximate size of a log's head row and its expiry timer. */
    private static final long PER_LOG = 256;

    /** RocksDB's approximate overhead per row. Without it, empty records would not count against the quota. */
    private static final long PER_ROW = 16;

    private static final Bytes KEY = UserDataRows.USAGE.key();

    /**
     * The kinds of rows that are counted. The other kinds are bounded in size, or a log's head row accounts for them.
     */
    private static final Set<UserDataRows> COUNTED = EnumSet.of(
            UserDataRows.LOG_HEAD,
            UserDataRows.MACHINE_KEY,
            UserDataRows.MACHINE_TIMER,
            UserDataRows.FAILED_TIMER,
            UserDataRows.IDEMPOTENT_OUTCOME,
            UserDataRows.IDEMPOTENCY_KEY,
            UserDataRows.IDEMPOTENT_RESULT,
            UserDataRows.IDEMPOTENCY_EXPIRY);

    public UserDataUsage(long logs, long records, long recordBytes, long machineKeys, long timers, long machineBytes) {
        this(logs, records, recordBytes, machineKeys, timers, machineBytes, 0, 0);
    }

    /** Returns the part of {@link #bytes} that the logs take. */
    public long logBytes() {
        return PER_LOG * logs + PER_ROW * records + recordBytes;
    }

    /** Returns the bytes that count against the quota. */
    public long bytes() {
        return logBytes() + PER_ROW * (machineKeys + timers + failedTimers) + machineBytes;
    }

    static UserDataUsage read(RowTable table) {
        byte[] row = table.row(KEY);
        return row == null ? NONE : MetaRows.parse(row, UserDataUsage::decode);
    }

    private static UserDataUsage decode(ByteReader in) {
        return new UserDataUsage(
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.remaining() > 0 ? in.readVarint() : 0,
                in.remaining() > 0 ? in.readVarint() : 0);
    }

    private byte[] encode() {
        ByteWriter out = new ByteWriter().writeVarint(logs).writeVarint(records).writeVarint(recordBytes);
        out.writeVarint(machineKeys).writeVarint(timers).writeVarint(machineBytes);
        // The two optional fields are 0 before cluster version 7, so Cairn 1.0 can read the row until then.
        if (failedTimers != 0 || idempotencyBytes != 0) {
            out.writeVarint(failedTimers).writeVarint(idempotencyBytes);
        }
        return out.toArray();
    }

    /** Updates the usage row at the end of an entry. Costs a lookup for each changed row that counts. */
    static void update(TableOverlay entry, RowTable stored) {
        if (entry.changes().isEmpty()) {
            return;
        }
        UserDataUsage change = NONE;
        for (Map.Entry<Bytes, Optional<byte[]>> row : entry.changes().entrySet()) {
            Bytes key = row.getKey();
            if (COUNTED.contains(UserDataRows.of(key))) {
                change = change.plus(1, of(key, row.getValue().orElse(null))).plus(-1, of(key, stored.row(key)));
            }
        }
        if (!change.equals(NONE)) {
            entry.put(KEY, read(stored).plus(1, change).encode());
        }
    }

    /** Returns the usage of one row. A log's head row accounts for all of the log's chunks. */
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
        if (UserDataRows.IDEMPOTENT_OUTCOME.includes(key)) {
            return new UserDataUsage(0, 0, 0, 0, 0, bytes, 0, IdempotencyKeys.sizeOf(key.length() - 1, row.length));
        }
        boolean isPending = UserDataRows.MACHINE_TIMER.includes(key) && Timers.isIdKey(key);
        boolean isFailed = UserDataRows.FAILED_TIMER.includes(key) && Timers.isIdKey(key);
        return new UserDataUsage(0, 0, 0, 0, isPending ? 1 : 0, bytes, isFailed ? 1 : 0, 0);
    }

    private UserDataUsage plus(int sign, UserDataUsage other) {
        return new UserDataUsage(
                logs + sign * other.logs,
                records + sign * other.records,
                recordBytes + sign * other.recordBytes,
                machineKeys + sign * other.machineKeys,
                timers + sign * other.timers,
                machineBytes + sign * other.machineBytes,
                failedTimers + sign * other.failedTimers,
                idempotencyBytes + sign * other.idempotencyBytes);
    }
}
