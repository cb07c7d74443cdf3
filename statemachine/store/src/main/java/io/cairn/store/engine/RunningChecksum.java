package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.Family;
import io.cairn.store.row.LocalRows;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowSink;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A CRC-32C over the checksum of the previous entry and the rows that the current entry writes. Peers that diverged at
 * one entry therefore differ after all later entries, and one comparison covers their whole history. Not thread-safe.
 */
public final class RunningChecksum implements RowSink {
    private static final int DELETED = -1;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer header = ByteBuffer.allocate(5 * Long.BYTES);

    /**
     * Starts the checksum of an entry.
     *
     * @param entry the state after the entry, still with the previous checksum
     */
    public void begin(AppliedRow entry) {
        crc.reset();
        crc.update(header.clear()
                .putInt(entry.checksum())
                .putLong(entry.lastEntry().index())
                .putLong(entry.timeMillis())
                .putLong(entry.revision())
                .putLong(entry.compactedRevision())
                .flip());
    }

    @Override
    public void put(Family family, byte[] key, byte @Nullable [] value) {
        crc.update(header.clear()
                .put((byte) family.ordinal())
                .putInt(key.length)
                .putInt(value == null ? DELETED : value.length)
                .flip());
        crc.update(key);
        if (value != null) {
            crc.update(value);
        }
    }

    /** Adds an entry's changes of the tables, except the {@link LocalRows}. */
    public void add(RowOverlay entry) {
        add(key -> Family.META, entry.meta());
        add(UserDataRows::family, entry.userData());
        add(key -> Family.LEASE, entry.leases());
    }

    private void add(Function<Bytes, Family> families, TableOverlay rows) {
        rows.changes().forEach((key, row) -> {
            Family family = families.apply(key);
            if (!LocalRows.includes(family, key.unsafeArray())) {
                put(family, key.unsafeArray(), row.orElse(null));
            }
        });
        for (KeyRange range : rows.discarded()) {
            put(
                    families.apply(range.start()),
                    range.start().unsafeArray(),
                    Objects.requireNonNull(range.end()).unsafeArray());
        }
    }

    public int value() {
        return (int) crc.getValue();
    }
}
