package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Retention;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;

/**
 * The row that describes a log: first, next, firstOffset and nextOffset as fixed64, then the retention. An offset is
 * the sum of the lengths of all records before a position, trimmed ones included.
 */
public record LogHead(String name, long first, long next, long firstOffset, long nextOffset, Retention retention) {
    static LogHead load(RowTable table, String name) {
        byte[] row = table.row(key(name));
        return row == null ? new LogHead(name, 1, 1, 0, 0, Retention.NONE) : decode(name, row);
    }

    public static LogHead decode(String name, byte[] row) {
        return MetaRows.parse(
                row,
                in -> new LogHead(
                        name,
                        in.readFixed64(),
                        in.readFixed64(),
                        in.readFixed64(),
                        in.readFixed64(),
                        Retention.read(in)));
    }

    static Bytes key(String name) {
        return UserDataRows.LOG_HEAD.key(Bytes.utf8(name));
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().writeFixed64(first).writeFixed64(next);
        retention.write(out.writeFixed64(firstOffset).writeFixed64(nextOffset));
        return out.toArray();
    }

    boolean isEmpty() {
        return first == next;
    }

    LogHead after(Chunk chunk) {
        return new LogHead(name, first, chunk.next(), firstOffset, chunk.offsetOf(chunk.next()), retention);
    }

    LogHead from(long position, long offset) {
        return new LogHead(name, position, next, offset, nextOffset, retention);
    }

    LogHead with(Retention other) {
        return new LogHead(name, first, next, firstOffset, nextOffset, other);
    }

    public LogInfo info() {
        return new LogInfo(name, first, next, nextOffset - firstOffset, retention);
    }
}
