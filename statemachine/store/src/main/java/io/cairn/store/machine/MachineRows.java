package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.model.WriteSet;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowUsage;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads the state machine's metadata and data from the store. The rows marked "note" below are
 * {@link io.cairn.store.row.LocalRows}, which peers do not compare.
 *
 * <pre>
 * state "state"       see {@link MachineState}
 * state "checksum"    varint: see {@link #checksum}
 * state "footprint"   see {@link WriteSet}
 * note  "reason"      the reason for the suspension
 * note  "copy"        fingerprint:fixed64 revision:varint
 * note  "dropped"     count:varint id timeMillis:varint failure
 * </pre>
 */
public record MachineRows(RowTable table) {
    private static final Bytes STATE = UserDataRows.MACHINE_STATE.key(Bytes.utf8("state"));
    private static final Bytes CHECKSUM = UserDataRows.MACHINE_STATE.key(Bytes.utf8("checksum"));
    private static final Bytes WRITE_SET = UserDataRows.MACHINE_STATE.key(Bytes.utf8("footprint"));
    private static final Bytes REASON = UserDataRows.MACHINE_NOTE.key(Bytes.utf8("reason"));
    private static final Bytes COPY = UserDataRows.MACHINE_NOTE.key(Bytes.utf8("copy"));
    private static final Bytes DROPPED = UserDataRows.MACHINE_NOTE.key(Bytes.utf8("dropped"));

    /** How the state machine's rows count against the quota. Its code and its state do not. */
    public static final Map<UserDataRows, RowUsage> USAGE = Map.of(
            UserDataRows.MACHINE_KEY, (key, row) -> new UserDataUsage(0, 0, 0, 1, 0, RowUsage.bytes(key, row)),
            UserDataRows.MACHINE_TIMER,
                    (key, row) -> new UserDataUsage(0, 0, 0, 0, Timers.isIdKey(key) ? 1 : 0, RowUsage.bytes(key, row)),
            UserDataRows.FAILED_TIMER,
                    (key, row) ->
                            new UserDataUsage(0, 0, 0, 0, 0, RowUsage.bytes(key, row), Timers.isIdKey(key) ? 1 : 0, 0));

    /** The total number of timers that have failed in this cluster, and the details of the last failure. */
    public record FailedTimers(long count, Bytes id, long timeMillis, String failure) {
        public static final FailedTimers NONE = new FailedTimers(0, Bytes.EMPTY, 0, "");
    }

    public MachineState state() {
        return read(STATE, MachineState::decode, MachineState.NONE);
    }

    /**
     * Returns a CRC-32C over all changes that the state machine has ever made. If peers with different data also differ
     * in this checksum, the state machine caused the difference.
     */
    public int checksum() {
        return read(CHECKSUM, in -> (int) in.readVarint(), 0);
    }

    public WriteSet writeSet() {
        return read(WRITE_SET, WriteSet::read, WriteSet.NONE);
    }

    /** Returns why the state machine was last suspended. */
    public String reason() {
        return read(REASON, ByteReader::readText, "");
    }

    /**
     * Returns the fingerprint, revision and sequence number of this store's data, as recorded when a divergence last
     * suspended the state machine.
     */
    public Suspension.Copy copy() {
        return read(
                COPY,
                in -> new Suspension.Copy(in.readFixed64(), in.readVarint(), in.remaining() > 0 ? in.readVarint() : 0),
                new Suspension.Copy(0, 0, 0));
    }

    public FailedTimers dropped() {
        return read(
                DROPPED,
                in -> new FailedTimers(in.readVarint(), in.readBytes(), in.readVarint(), in.readText()),
                FailedTimers.NONE);
    }

    /** Returns the state machine's own keys. */
    public Keys keys() {
        return new PrivateKeyReader(table);
    }

    /** Returns up to {@code limit} pending or failed timers, the earliest due time first. */
    public List<Timers.Timer> timers(boolean failed, int limit) {
        return new Timers(
                        new TableOverlay(table),
                        failed ? UserDataRows.FAILED_TIMER : UserDataRows.MACHINE_TIMER,
                        bytes -> {})
                .due(Timers.NEVER - 1, limit);
    }

    public CodeRows code() {
        return new CodeRows(table);
    }

    private <T> T read(Bytes key, Function<ByteReader, T> reader, T absent) {
        byte[] row = table.row(key);
        return row == null ? absent : ByteReader.parseRow(row, reader);
    }

    public static void put(TableOverlay table, MachineState state) {
        table.put(STATE, state.encode());
    }

    static void putChecksum(TableOverlay table, int checksum) {
        table.put(
                CHECKSUM,
                new ByteWriter(Long.BYTES)
                        .writeVarint(Integer.toUnsignedLong(checksum))
                        .toArray());
    }

    static void put(TableOverlay table, WriteSet writeSet) {
        table.put(WRITE_SET, writeSet.write(new ByteWriter()).toArray());
    }

    static void putReason(TableOverlay table, String reason) {
        table.put(REASON, new ByteWriter().writeText(reason).toArray());
    }

    static void put(TableOverlay table, Suspension.Copy copy) {
        table.put(
                COPY,
                new ByteWriter()
                        .writeFixed64(copy.fingerprint())
                        .writeVarint(copy.revision())
                        .writeVarint(copy.sequence())
                        .toArray());
    }

    static void put(TableOverlay table, FailedTimers dropped) {
        ByteWriter out = new ByteWriter().writeVarint(dropped.count()).writeBytes(dropped.id());
        table.put(
                DROPPED,
                out.writeVarint(dropped.timeMillis())
                        .writeText(dropped.failure())
                        .toArray());
    }
}
