package io.cairn.store.recordfile;

import io.cairn.store.model.FaultException;
import io.cairn.store.row.LocalRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * Lists the record files that a database needs, in {@linkplain LocalRows local rows} of the meta family. A row is written together with
 * the pointers into its file, so a missing or truncated file is noticed without reading any pointer.
 *
 * <pre>
 * key = "local.record-file." number:int64
 * row = size:int64
 * </pre>
 */
public record RecordCatalog(RocksDB rocks, ColumnFamilyHandle meta) {
    private static final byte[] PREFIX = (LocalRows.META_PREFIX + "record-file.").getBytes(StandardCharsets.UTF_8);

    /**
     * Returns the size of each file, by number. A file may be longer than its recorded size if the peer crashed after
     * an append, before RocksDB flushed the new size.
     */
    Map<Long, Long> sizes(ReadOptions options) throws RocksDBException {
        Map<Long, Long> sizes = new TreeMap<>();
        try (RocksIterator rows = rocks.newIterator(meta, options)) {
            for (rows.seek(PREFIX); rows.isValid() && isRow(rows.key()); rows.next()) {
                sizes.put(
                        ByteBuffer.wrap(rows.key()).getLong(PREFIX.length),
                        ByteBuffer.wrap(rows.value()).getLong());
            }
            rows.status();
        }
        return sizes;
    }

    private static boolean isRow(byte[] key) {
        return key.length == PREFIX.length + Long.BYTES
                && Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    /**
     * Checks that no file is missing from the database's directory or too short, and returns the sizes by number.
     *
     * @throws FaultException if a file is missing or too short
     */
    public Map<Long, Long> verify(Path directory) throws RocksDBException {
        try (ReadOptions newest = new ReadOptions()) {
            Map<Long, Long> sizes = sizes(newest);
            sizes.forEach((number, size) -> {
                Path file = RecordFileFormat.path(directory, number);
                if (file.toFile().length() < size) {
                    throw FaultException.corruption("the store is corrupt: " + file + " is missing or truncated", null);
                }
            });
            return sizes;
        }
    }

    /**
     * Checks the files like {@link #verify}, and also verifies the checksum of every chunk that the database may point
     * to.
     */
    public void verifyChunks(Path directory) throws IOException, RocksDBException {
        for (Map.Entry<Long, Long> file : verify(directory).entrySet()) {
            RecordFileFormat.verify(RecordFileFormat.path(directory, file.getKey()), file.getValue(), bytes -> {});
        }
    }

    void put(WriteBatch batch, long number, long size) throws RocksDBException {
        batch.put(
                meta, key(number), ByteBuffer.allocate(Long.BYTES).putLong(size).array());
    }

    void delete(WriteBatch batch, long number) throws RocksDBException {
        batch.delete(meta, key(number));
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(PREFIX.length + Long.BYTES)
                .put(PREFIX)
                .putLong(number)
                .array();
    }
}
