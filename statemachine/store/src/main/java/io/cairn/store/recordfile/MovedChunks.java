package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.RocksFailures;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * The chunks that were still live when their record file was deleted. Such a chunk is moved to the records column
 * family, whose values RocksDB keeps in blob files. The chunk's own row still points to the deleted file, because only
 * the apply thread may write that row. The move adds two rows that are local to this peer, so that the moved chunks can
 * be listed without reading their contents.
 *
 * <pre>
 * 'q' pointer    the key of the chunk's own row
 * 'r' pointer    the chunk
 * </pre>
 */
public record MovedChunks(RocksDB rocks, ColumnFamilyHandle records) {
    private static final byte INDEX_PREFIX = 'q';
    private static final byte CHUNK_PREFIX = 'r';

    /**
     * Reads a moved chunk from the newest state, because the chunk may have been moved after the caller's view was
     * taken.
     */
    byte[] read(RecordPointer pointer) {
        try {
            byte[] chunk = rocks.get(records, key(CHUNK_PREFIX, pointer));
            if (chunk == null) {
                throw FaultException.corruption("the store is corrupt: it lacks the chunk at " + pointer, null);
            }
            return chunk;
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /** Passes the key and the pointer of each moved chunk to the visitor. */
    void list(BiConsumer<Bytes, RecordPointer> visitor) throws RocksDBException {
        try (Slice end = new Slice(new byte[] {CHUNK_PREFIX});
                ReadOptions newest = new ReadOptions().setIterateUpperBound(end);
                RocksIterator rows = rocks.newIterator(records, newest)) {
            for (rows.seek(new byte[] {INDEX_PREFIX}); rows.isValid(); rows.next()) {
                byte[] key = rows.key();
                RecordPointer pointer = RecordPointer.decode(Arrays.copyOfRange(key, 1, key.length));
                visitor.accept(Bytes.unsafeWrap(rows.value()), Objects.requireNonNull(pointer));
            }
            rows.status();
        }
    }

    void put(WriteBatch batch, Bytes key, RecordPointer pointer, byte[] chunk) throws RocksDBException {
        batch.put(records, key(INDEX_PREFIX, pointer), key.unsafeArray());
        batch.put(records, key(CHUNK_PREFIX, pointer), chunk);
    }

    void delete(WriteBatch batch, RecordPointer pointer) throws RocksDBException {
        batch.delete(records, key(INDEX_PREFIX, pointer));
        batch.delete(records, key(CHUNK_PREFIX, pointer));
    }

    private static byte[] key(byte prefix, RecordPointer pointer) {
        byte[] encoded = pointer.encode();
        return ByteBuffer.allocate(1 + encoded.length).put(prefix).put(encoded).array();
    }
}
