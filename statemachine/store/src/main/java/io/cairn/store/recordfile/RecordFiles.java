package io.cairn.store.recordfile;

import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.LocalRows;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The record files that a database needs. They never change while the database is open. Thread-safe. A corrupt or
 * missing file causes a {@link FaultException}.
 *
 * <p>Two kinds of {@linkplain LocalRows local rows} describe the files. When Cairn 1.1 deleted a file that still had
 * live chunks, it moved those chunks to rows of their own, and left their pointers unchanged.
 *
 * <pre>
 * meta family      "local.record-file." number:int64    the size of the file, as an int64
 * records family   'q' pointer                          the key of a moved chunk's own row
 *                  'r' pointer                          the moved chunk
 * </pre>
 *
 * @param sizes the size of each file, by number
 */
public record RecordFiles(Path directory, Map<Long, Long> sizes) {
    static final byte MOVED_KEY_PREFIX = 'q';
    static final byte MOVED_CHUNK_PREFIX = 'r';
    private static final byte[] SIZE_PREFIX = (LocalRows.META_PREFIX + "record-file.").getBytes(StandardCharsets.UTF_8);

    /** Lists the files that a database needs, and checks that none is missing or too short. */
    public static RecordFiles list(Path directory, RocksDB rocks, ColumnFamilyHandle meta) throws RocksDBException {
        Map<Long, Long> sizes = new TreeMap<>();
        try (RocksIterator rows = rocks.newIterator(meta)) {
            for (rows.seek(SIZE_PREFIX); rows.isValid() && isSizeKey(rows.key()); rows.next()) {
                sizes.put(
                        ByteBuffer.wrap(rows.key()).getLong(SIZE_PREFIX.length),
                        ByteBuffer.wrap(rows.value()).getLong());
            }
            rows.status();
        }
        RecordFiles files = new RecordFiles(directory, sizes);
        sizes.keySet().forEach(files::existing);
        return files;
    }

    private static boolean isSizeKey(byte[] key) {
        return key.length == SIZE_PREFIX.length + Long.BYTES
                && Arrays.equals(key, 0, SIZE_PREFIX.length, SIZE_PREFIX, 0, SIZE_PREFIX.length);
    }

    static byte[] sizeKey(long number) {
        return ByteBuffer.allocate(SIZE_PREFIX.length + Long.BYTES)
                .put(SIZE_PREFIX)
                .putLong(number)
                .array();
    }

    private Path existing(long number) {
        Path file = RecordFileFormat.path(directory, number);
        if (file.toFile().length() < sizes.getOrDefault(number, 0L)) {
            throw FaultException.corruption("the store is corrupt: " + file + " is missing or truncated", null);
        }
        return file;
    }

    /** Returns the chunk that a value of the records family points to, or the value itself if it is not a pointer. */
    public byte[] resolve(byte[] value, RocksDB rocks, ColumnFamilyHandle records) {
        RecordPointer pointer = RecordPointer.decode(value);
        if (pointer == null) {
            return value;
        }
        try {
            byte[] chunk = sizes.containsKey(pointer.file())
                    ? RecordFileFormat.read(existing(pointer.file()), pointer)
                    : rocks.get(
                            records,
                            ByteBuffer.allocate(1 + value.length)
                                    .put(MOVED_CHUNK_PREFIX)
                                    .put(value)
                                    .array());
            if (chunk == null) {
                throw FaultException.corruption("the store is corrupt: it lacks the chunk at " + pointer, null);
            }
            return chunk;
        } catch (IOException e) {
            throw unreadable(e);
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /** Classifies a failure to read a file that exists. If it cannot be opened, the process is out of file descriptors. */
    private static RuntimeException unreadable(IOException failure) {
        return failure instanceof FileNotFoundException
                ? new UncheckedIOException(failure)
                : FaultException.corruption("cannot read the store: " + failure, failure);
    }

    /** Returns the names of the files, which a checkpoint must link. */
    public List<String> names() {
        return sizes.keySet().stream()
                .map(number -> String.valueOf(existing(number).getFileName()))
                .toList();
    }

    /** Verifies the checksum of every chunk. The throttle receives the size of each frame. */
    public void verify(LongConsumer throttle) {
        sizes.forEach((number, size) -> {
            try {
                RecordFileFormat.verify(existing(number), size, throttle);
            } catch (IOException e) {
                throw unreadable(e);
            }
        });
    }

    /** Returns the total size of the files, including the chunks that have been trimmed. */
    public long bytes() {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
