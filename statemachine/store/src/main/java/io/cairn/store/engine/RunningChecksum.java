package io.cairn.store.engine;

import io.cairn.store.row.Family;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A CRC-32C over the checksum of the previous entry and the rows that the current entry writes. Peers that diverged at
 * one entry therefore differ after all later entries, and one comparison covers their whole history. Not thread-safe.
 */
final class RunningChecksum {
    private static final int DELETED = -1;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer header = ByteBuffer.allocate(5 * Long.BYTES);

    /**
     * Starts the checksum of an entry.
     *
     * @param entry the state after the entry, still with the previous checksum
     */
    void begin(StoreMetadata entry) {
        crc.reset();
        crc.update(header.clear()
                .putInt(entry.checksum())
                .putLong(entry.lastEntry().index())
                .putLong(entry.timeMillis())
                .putLong(entry.revision())
                .putLong(entry.compactedRevision())
                .flip());
    }

    /** Adds a row to the checksum. A null value stands for a deletion. */
    void add(Family family, byte[] key, byte @Nullable [] value) {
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

    int value() {
        return (int) crc.getValue();
    }
}
