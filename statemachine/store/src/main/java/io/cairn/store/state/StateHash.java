package io.cairn.store.state;

import io.cairn.common.Bytes;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.RowIterator;
import io.cairn.store.keys.KeyState;
import io.cairn.store.keys.RetainedRows;
import io.cairn.store.model.StatePart;
import io.cairn.store.row.Family;
import io.cairn.store.row.LocalRows;
import java.nio.ByteBuffer;
import java.util.Arrays;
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
    private static final long REOPEN_BYTES = 8 << 20;

    private final ReadSnapshot snapshot;
    private final RetainedRows retained;
    private final LongConsumer throttle;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private final long bytesMax;
    private long bytes;
    private boolean full;

    private StateHash(ReadSnapshot snapshot, long compacted, long bytesMax, LongConsumer throttle) {
        this.snapshot = snapshot;
        this.bytesMax = bytesMax;
        this.retained = new RetainedRows(compacted);
        this.throttle = throttle;
    }

    /**
     * Hashes the rows from a position on, until they have a certain size. Peers with the same state end at the same row.
     *
     * @param from see {@link StatePart#from}
     */
    public static StatePart of(ReadSnapshot snapshot, KeyState rows, Bytes from, long bytesMax, LongConsumer throttle) {
        StateHash hash = new StateHash(snapshot, rows.compactedRevision(), bytesMax, throttle);
        hash.add(rows.revision());
        hash.add(rows.compactedRevision());
        Bytes next = hash.addFamilies(from.length() == 0 ? new byte[1] : from.unsafeArray());
        hash.crc.update(next.unsafeArray());
        return new StatePart((int) hash.crc.getValue(), from, next, hash.bytes);
    }

    private Bytes addFamilies(byte[] from) {
        for (Family family : snapshot.database().families().existing()) {
            if (family.ordinal() < from[0]) {
                continue;
            }
            // Peers with the same state can differ in whether they have created this family.
            if (!family.isCreatedOnDemand()) {
                add(family.label());
            }
            byte[] key = family.ordinal() == from[0] ? Arrays.copyOfRange(from, 1, from.length) : new byte[0];
            for (key = addRows(family, key); key != null; key = addRows(family, key)) {
                if (full) {
                    return StatePart.position(family.ordinal(), key);
                }
            }
        }
        return Bytes.EMPTY;
    }

    /** Returns the row to continue with, or null at the end of the family. */
    private byte @Nullable [] addRows(Family family, byte[] from) {
        try (RowIterator rows = snapshot.backgroundIterator(family, null);
                RowIterator index = snapshot.backgroundIterator(Family.INDEX, null)) {
            long read = 0;
            for (boolean more = rows.seek(from); more; more = rows.next()) {
                byte[] key = rows.key();
                if (read >= REOPEN_BYTES) {
                    return key;
                }
                byte[] value = rows.value();
                if (!LocalRows.includes(family, key) && isHashed(family, key, value, index)) {
                    // Only a hashed row can end a part, because the other rows differ between peers.
                    full = bytes >= bytesMax;
                    if (full) {
                        return key;
                    }
                    add(key);
                    add(value);
                    bytes += key.length + value.length;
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
            case USER_DATA, RECORDS, EXPIRING, COMMIT_ORDER, LATEST, LEASE -> true;
        };
    }

    private void add(byte[] field) {
        add(field.length);
        crc.update(field);
    }

    private void add(long value) {
        crc.update(number.clear().putLong(0, value));
    }
}
