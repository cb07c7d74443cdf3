package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Records;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.Retention;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Rewrites the logs of a backup below cluster version 6, a few rows at a time. They had no common order, so their records
 * get sequence numbers by time, and then by name. Not thread-safe.
 *
 * <pre>
 * 'h' name                   first:fixed64 next:fixed64 firstOffset:fixed64 nextOffset:fixed64 bounds
 * 'r' name 0 last:fixed64    first:varint offset:varint timeMillis:varint count:varint record*
 * </pre>
 */
public final class OldLogs {
    private static final byte HEAD = 'h';
    private static final byte CHUNK = 'r';

    /** While the conversion runs, a chunk is moved to this byte, its time, and its old key. */
    private static final byte SORTED = 'R';

    /** A chunk may be as large as a request. */
    private static final int ROWS_PER_STEP = 16;

    private final Deque<Byte> kinds = new ArrayDeque<>(List.of(HEAD, CHUNK, SORTED));
    private Bytes from = Bytes.EMPTY;

    private record OldChunk(long first, long offset, long timeMillis, List<Bytes> records) {
        static OldChunk decode(byte[] row) {
            return MetaRows.parse(
                    row,
                    in -> new OldChunk(in.readVarint(), in.readVarint(), in.readVarint(), in.readList(in::readBytes)));
        }
    }

    public boolean isDone() {
        return kinds.isEmpty();
    }

    /** @param table a table that has the changes of all earlier steps */
    public void step(TableOverlay table) {
        byte kind = kinds.element();
        KeyRange rest = new KeyRange(from.isEmpty() ? Bytes.copyOf(kind) : from, Bytes.copyOf((byte) (kind + 1)));
        List<Map.Entry<Bytes, byte[]>> rows = table.first(rest, ROWS_PER_STEP);
        for (Map.Entry<Bytes, byte[]> row : rows) {
            table.delete(row.getKey());
            switch (kind) {
                case HEAD -> create(table, UserDataRows.name(row.getKey()).text(), row.getValue());
                case CHUNK -> sort(table, row.getKey().unsafeArray(), row.getValue());
                default -> append(table, row.getKey().unsafeArray(), OldChunk.decode(row.getValue()));
            }
            from = row.getKey().next();
        }
        if (rows.isEmpty()) {
            kinds.remove();
            from = Bytes.EMPTY;
        }
    }

    /** Creates the log without its records. */
    private static void create(TableOverlay table, String name, byte[] row) {
        long id = Sequences.take(table, 1);
        LogHead log = MetaRows.parse(row, in -> {
            long first = in.readFixed64();
            in.skip(Long.BYTES);
            long offset = in.readFixed64();
            in.skip(Long.BYTES);
            return new LogHead(name, id, first, first, offset, offset, 0, 0, Retention.readBounds(in));
        });
        table.put(LogHead.key(name), log.encode());
    }

    private static void sort(TableOverlay table, byte[] key, byte[] row) {
        ByteBuffer sorted = ByteBuffer.allocate(1 + Long.BYTES + key.length);
        sorted.put(SORTED).putLong(OldChunk.decode(row).timeMillis).put(key);
        table.put(Bytes.unsafeWrap(sorted.array()), row);
    }

    private static void append(TableOverlay table, byte[] key, OldChunk chunk) {
        byte[] name = Arrays.copyOfRange(key, 2 + Long.BYTES, key.length - 1 - Long.BYTES);
        LogHead log = LogHead.load(table, Bytes.unsafeWrap(name).text());
        List<Bytes> kept = chunk.records.subList((int) (log.next() - chunk.first), chunk.records.size());
        LogHead longer = new Chunks(new LogRows(table, bytes -> {})).append(log, Records.of(kept), chunk.timeMillis);
        table.put(LogHead.key(log.name()), longer.encode());
    }
}
