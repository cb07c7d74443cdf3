package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Retention;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;

/**
 * The row that describes a log. It holds the numeric fields as varints, followed by the retention. An offset is the sum
 * of the lengths of all records before a position, including trimmed records. For example, after records of 10 and 20
 * bytes, position 3 has the offset 30.
 *
 * @param id the sequence number at which the log was created, which distinguishes it from deleted logs with the same
 *     name, or 0 if the log does not exist
 * @param lastSequence the sequence number of the last record, even if it is trimmed, or 0 if there was none
 * @param lastTrim the sequence number of the last trim, or 0 if there was none. See {@link Removals}
 * @param expiringFrom the position from which the chunks are {@link UserDataRows#EXPIRING_CHUNK} rows, or 0 if none is. A 0
 *     is not stored
 * @param exempt whether the log was told to keep everything, so that it inherits no retention
 */
public record LogHead(
        String name,
        long id,
        long first,
        long next,
        long firstOffset,
        long nextOffset,
        long lastSequence,
        long lastTrim,
        Retention retention,
        long expiringFrom,
        boolean exempt) {
    static LogHead load(RowTable table, String name) {
        byte[] row = table.row(key(name));
        return row == null ? missing(name) : decode(name, row);
    }

    static LogHead missing(String name) {
        return new LogHead(name, 0, 1, 1, 0, 0, 0, 0, Retention.NONE, 0, false);
    }

    public static LogHead decode(String name, byte[] row) {
        return ByteReader.parseRow(
                row,
                in -> new LogHead(
                        name,
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        Retention.read(in),
                        in.remaining() > 0 ? in.readVarint() : 0,
                        in.remaining() > 0 && in.readByte() != 0));
    }

    static Bytes key(String name) {
        return UserDataRows.LOG_HEAD.key(Bytes.utf8(name));
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().writeVarint(id).writeVarint(first).writeVarint(next);
        out.writeVarint(firstOffset)
                .writeVarint(nextOffset)
                .writeVarint(lastSequence)
                .writeVarint(lastTrim);
        (retention.inherited() ? Retention.NONE : retention).write(out);
        if (expiringFrom != 0 || exempt) {
            out.writeVarint(expiringFrom);
        }
        return (exempt ? out.writeFlag(true) : out).toArray();
    }

    boolean exists() {
        return id != 0;
    }

    boolean isEmpty() {
        return first == next;
    }

    /** Returns this head if the log exists, or else the head of a new log that is created at this sequence number. */
    LogHead createdAt(long sequence) {
        return exists()
                ? this
                : new LogHead(name, sequence, first, next, firstOffset, nextOffset, 0, 0, retention, 0, exempt);
    }

    /** Returns this head, changed so that further records count as expiring if the log has a retention or was trimmed. */
    LogHead withLifetime() {
        return expiringFrom == 0 && (lastTrim != 0 || retention.hasBound())
                ? new LogHead(
                        name, id, first, next, firstOffset, nextOffset, lastSequence, lastTrim, retention, next, exempt)
                : this;
    }

    boolean isExpiring(long position) {
        return expiringFrom != 0 && position >= expiringFrom;
    }

    LogHead after(Chunk chunk) {
        return new LogHead(
                name,
                id,
                first,
                chunk.next(),
                firstOffset,
                chunk.nextOffset(),
                chunk.lastSequence(),
                lastTrim,
                retention,
                expiringFrom,
                exempt);
    }

    LogHead from(long position, long offset, long trim) {
        return new LogHead(
                name, id, position, next, offset, nextOffset, lastSequence, trim, retention, expiringFrom, exempt);
    }

    boolean hasOwnRetention() {
        return exempt || !(retention.inherited() || retention.equals(Retention.NONE));
    }

    LogHead with(Retention other, boolean isExempt) {
        return new LogHead(
                name, id, first, next, firstOffset, nextOffset, lastSequence, lastTrim, other, expiringFrom, isExempt);
    }

    public LogInfo info() {
        return new LogInfo(name, first, next, nextOffset - firstOffset, retention);
    }

    /** Returns how a head row counts against the quota. It accounts for all of the log's chunks. */
    static UserDataUsage usage(byte[] row) {
        LogInfo log = decode("", row).info();
        return new UserDataUsage(1, log.next() - log.first(), log.bytes(), 0, 0, 0);
    }
}
