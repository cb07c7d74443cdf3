package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.store.row.UserDataRows;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Chooses the chunks of an entry that go to a record file. All other chunks are cheaper or smaller in RocksDB. */
final class BulkChunks {
    /**
     * The minimum size of a chunk in a record file. Each read of a chunk opens its file, which is too expensive for
     * smaller chunks.
     */
    static final int CHUNK_BYTES_MIN = 4 << 10;

    /**
     * The minimum total size of an entry's chosen chunks. An append to a record file costs an fsync, which takes about
     * as long as RocksDB needs for this many bytes.
     */
    static final int ENTRY_BYTES_MIN = 128 << 10;

    /** The number of evenly spaced samples that are used to estimate whether a chunk is compressible. */
    private static final int SAMPLES = 4;

    private static final int SAMPLE_BYTES = 64;

    /**
     * A chunk counts as incompressible if its 256 sampled bytes have at least this many distinct values. Compressed or
     * encrypted data has 162 distinct values on average, with a standard deviation of 5. Text has fewer than 100, and
     * most binary formats have many zeros.
     */
    private static final int DISTINCT_BYTES_MIN = 140;

    private BulkChunks() {}

    /** Returns the chosen rows in the order of the changes, in a map that the caller may modify. */
    static Map<Bytes, byte[]> select(Map<Bytes, Optional<byte[]>> changes) {
        Map<Bytes, byte[]> chunks = new LinkedHashMap<>();
        long bytes = 0;
        for (Map.Entry<Bytes, Optional<byte[]>> change : changes.entrySet()) {
            byte[] row = change.getValue().orElse(null);
            if (row != null
                    && row.length >= CHUNK_BYTES_MIN
                    && UserDataRows.LOG_CHUNK.includes(change.getKey())
                    && seemsIncompressible(row)) {
                chunks.put(change.getKey(), row);
                bytes += row.length;
            }
        }
        if (bytes < ENTRY_BYTES_MIN) {
            chunks.clear();
        }
        return chunks;
    }

    /**
     * Returns whether the samples of a chunk look incompressible. Record files are not compressed, so compressible
     * chunks stay in RocksDB.
     */
    private static boolean seemsIncompressible(byte[] chunk) {
        boolean[] seen = new boolean[1 << Byte.SIZE];
        int distinct = 0;
        for (int sample = 0; sample < SAMPLES; sample++) {
            int start = chunk.length / SAMPLES * (sample + 1) - SAMPLE_BYTES;
            for (int i = start; i < start + SAMPLE_BYTES; i++) {
                distinct += seen[chunk[i] & 0xFF] ? 0 : 1;
                seen[chunk[i] & 0xFF] = true;
            }
        }
        return distinct >= DISTINCT_BYTES_MIN;
    }
}
