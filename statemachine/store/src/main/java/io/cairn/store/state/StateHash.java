package io.cairn.store.state;

import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.RowIterator;
import io.cairn.store.keys.KeyState;
import io.cairn.store.keys.RetainedRows;
import io.cairn.store.row.Family;
import io.cairn.store.row.LocalRows;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A CRC-32C over the rows, in all families, that a client can read; see {@link RetainedRows}.
 *
 * <p>A peer whose hash differs from the majority's discards its store, so only a new cluster version may change what is
 * hashed.
 */
public final class StateHash {
    /**
     * The number of bytes after which the iterator is reopened. An open iterator keeps tables on disk even after
     * compactions have replaced them.
     */
    private static final long PART_BYTES = 8 << 20;

    private final ReadSnapshot snapshot;
    private final RetainedRows retained;
    private final LongConsumer throttle;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

    private StateHash(ReadSnapshot snapshot, long compacted, LongConsumer throttle) {
        this.snapshot = snapshot;
        this.retained = new RetainedRows(compacted);
        this.throttle = throttle;
    }

    /** Computes the hash. Reads the whole store, which takes seconds to minutes. */
    public static int of(ReadSnapshot snapshot, KeyState rows, LongConsumer throttle) {
        StateHash hash = new StateHash(snapshot, rows.compactedRevision(), throttle);
        hash.add(rows.revision());
        hash.add(rows.compactedRevision());
        for (Family family : Family.values()) {
            hash.add(family.label());
            byte[] from = {};
            while (from != null) {
                from = hash.addPart(family, from);
            }
        }
        return (int) hash.crc.getValue();
    }

    /** Returns the first row of the next part, or null at the end of the family. */
    private byte @Nullable [] addPart(Family family, byte[] from) {
        try (RowIterator rows = snapshot.backgroundIterator(family, null);
                RowIterator index = snapshot.backgroundIterator(Family.INDEX, null)) {
            long read = 0;
            for (boolean more = rows.seek(from); more; more = rows.next()) {
                byte[] key = rows.key();
                if (read >= PART_BYTES) {
                    return key;
                }
                byte[] value = rows.value();
                if (!LocalRows.includes(family, key) && isHashed(family, key, value, index)) {
                    add(key);
                    add(value);
                }
                read += key.length + value.length;
                throttle.accept(key.length + value.length);
            }
            rows.throwIfFailed();
            return null;
        }
    }

    private boolean isHashed(Family family, byte[] key, byte[] value, RowIterator index) {
        return switch (family) {
            case HISTORY -> retained.inHistory(key, value, index);
            case INDEX -> retained.inIndex(key, value);
            case META -> MetaRows.isReplicated(key);
            case USER_DATA, RECORDS, LATEST, LEASE -> true;
        };
    }

    private void add(byte[] bytes) {
        add(bytes.length);
        crc.update(bytes);
    }

    private void add(long value) {
        crc.update(number.clear().putLong(0, value));
    }
}
