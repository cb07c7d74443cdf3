package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.KeyValue;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * The value of a row in the latest family. It is either a copy of the key's newest row in the history, or a reference
 * to that row. A reference also holds the key's metadata, so that most writes need not read the history.
 *
 * <pre>
 * copy      = see {@link KeyValueRow}; never begins with 0
 * reference = 0 modRevision sub createRevision version lease          (varints)
 * </pre>
 */
public final class LatestRow {
    /**
     * The maximum size of a value that is copied into the latest row. Small values are copied because the copy takes
     * about as much space as the key and saves a lookup.
     */
    public static final int COPIED_BYTES_MAX = 64;

    private static final int REFERENCE = 0;

    /** The initial buffer size, which is enough for most references. */
    private static final int REFERENCE_BYTES = 32;

    private LatestRow() {}

    /** Encodes the latest row for a change, which must be a put. */
    static byte[] encode(KeyOverlay.Change change) {
        KeyValue kv = Objects.requireNonNull(change.kv());
        if (kv.value().length() <= COPIED_BYTES_MAX) {
            return change.row();
        }
        return new ByteWriter(REFERENCE_BYTES)
                .writeByte(REFERENCE)
                .writeVarint(change.main())
                .writeVarint(change.sub())
                .writeVarint(kv.createRevision())
                .writeVarint(kv.version())
                .writeVarint(kv.lease())
                .toArray();
    }

    /**
     * Decodes a latest row, and looks up the history row if the latest row is a reference.
     *
     * @param history a function that reads a history row by its row key, from the same state as the latest row
     */
    static KeyValue keyValue(byte[] row, UnaryOperator<byte[]> history) {
        return KeyValueRow.decode(
                isReference(row) ? history.apply(ByteReader.parseRow(row, LatestRow::readTarget)) : row);
    }

    static KeyValue withoutValue(Bytes key, byte[] row) {
        if (!isReference(row)) {
            return KeyValueRow.decode(row).withoutValue();
        }
        return ByteReader.parseRow(row, in -> {
            long modRevision = RowKeys.historyMain(readTarget(in));
            return new KeyValue(key, in.readVarint(), modRevision, in.readVarint(), Bytes.EMPTY, in.readVarint());
        });
    }

    private static boolean isReference(byte[] row) {
        return row.length > 0 && row[0] == REFERENCE;
    }

    private static byte[] readTarget(ByteReader in) {
        in.skip(1);
        return RowKeys.history(in.readVarint(), in.readVarint(), false);
    }
}
