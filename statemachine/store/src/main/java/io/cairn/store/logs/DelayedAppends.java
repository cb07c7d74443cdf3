package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Records;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowUsage;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The appends that wait for their time. Each has an ID, which is the sequence number at which it was scheduled.
 *
 * <pre>
 * 'D' log 0 id:fixed64      due:varint count:varint value* labels*        the ID of its timer is the key without 'D'
 * </pre>
 */
final class DelayedAppends {
    /** The maximum number of delayed appends in a cluster. The quota also applies. */
    static final long COUNT_MAX = 10_000_000;

    /** The maximum size of one append, whose rows then fit into the smallest entry budget when it is due. */
    static final int BYTES_MAX = 1 << 20;

    private static final Bytes COUNT = UserDataRows.LOG_SEQUENCE.key(Bytes.utf8("w"));

    private final LogRows rows;
    private final Timers timers;

    DelayedAppends(LogRows rows) {
        this.rows = rows;
        this.timers = new Timers(rows.table(), UserDataRows.DELAY_TIMER, rows.budget());
    }

    static long count(RowTable table) {
        byte[] row = table.row(COUNT);
        return row == null ? 0 : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    /** Returns why these records cannot be delayed, or null if they can. */
    @Nullable
    String obstacle(Records records) {
        if (Math.max(records.bytes(), records.size()) > BYTES_MAX) {
            return "a delayed append can have at most " + BYTES_MAX + " bytes";
        }
        return count(rows.table()) >= COUNT_MAX
                ? "the cluster has " + COUNT_MAX + " delayed appends, which is the limit"
                : null;
    }

    /** Returns the ID. */
    long add(String log, Records records, long dueMillis) {
        long id = Sequences.take(rows.table(), 1);
        save(new LogView.Delayed(log, id, dueMillis, records));
        timers.schedule(name(log, id), dueMillis);
        changeCount(1);
        return id;
    }

    void save(LogView.Delayed append) {
        Records records = append.records();
        ByteWriter out = new ByteWriter().writeVarint(append.dueMillis()).writeVarint(records.count());
        rows.put(
                UserDataRows.DELAYED_APPEND.key(name(append.log(), append.id())),
                out.writeRaw(records.packed()).writeRaw(records.packedLabels()).toArray());
    }

    /** Removes a delayed append, and returns it, or null if there is none. The name is the ID of its timer. */
    LogView.@Nullable Delayed remove(Bytes name) {
        Bytes key = UserDataRows.DELAYED_APPEND.key(name);
        byte[] row = rows.table().row(key);
        if (row == null) {
            return null;
        }
        rows.delete(key);
        timers.cancel(name);
        changeCount(-1);
        return decode(key, row);
    }

    private void changeCount(int more) {
        rows.table()
                .put(
                        COUNT,
                        new ByteWriter(Long.BYTES)
                                .writeVarint(count(rows.table()) + more)
                                .toArray());
    }

    /** Visits the delayed appends of some logs that follow the given one, by log and ID, until the visitor returns false. */
    static void visit(
            RowTable table, LogSelector logs, String afterLog, long afterId, Predicate<LogView.Delayed> visitor) {
        KeyRange all = KeyRange.prefix(UserDataRows.DELAYED_APPEND.key(
                logs.isPrefix()
                        ? Bytes.utf8(logs.text())
                        : Bytes.utf8(logs.text()).next()));
        Bytes after = UserDataRows.DELAYED_APPEND.key(name(afterLog, afterId)).next();
        table.scan(
                after.compareTo(all.start()) > 0 ? new KeyRange(after, all.end()) : all,
                (key, row) -> visitor.test(decode(key, row)));
    }

    static UserDataUsage usage(Bytes key, byte[] row) {
        return new UserDataUsage(0, 0, RowUsage.bytes(key, row) + Timers.sizeOf(key), 0, 0, 0);
    }

    static Bytes name(String log, long id) {
        return Bytes.unsafeWrap(new ByteWriter()
                .writeRaw(Bytes.utf8(log).next().asReadOnlyBuffer())
                .writeFixed64(id)
                .toArray());
    }

    private static LogView.Delayed decode(Bytes key, byte[] row) {
        String log = Bytes.unsafeWrap(Arrays.copyOfRange(key.unsafeArray(), 1, key.length() - 1 - Long.BYTES))
                .text();
        return ByteReader.parseRow(row, in -> {
            long dueMillis = in.readVarint();
            int count = in.readCount();
            return new LogView.Delayed(log, LogRows.suffix(key), dueMillis, Records.unpack(in.readRest(), count));
        });
    }
}
