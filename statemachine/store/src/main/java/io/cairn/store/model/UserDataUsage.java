package io.cairn.store.model;

/**
 * The amount of data in the logs and the state machine. The store tracks these totals so that the quota counts only
 * live data, and not obsolete data that RocksDB has yet to drop.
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

    /** Returns the sum of these totals and the others, or their difference if the sign is -1. */
    public UserDataUsage plus(int sign, UserDataUsage other) {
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
