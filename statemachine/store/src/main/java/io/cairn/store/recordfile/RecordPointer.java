package io.cairn.store.recordfile;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The location of a chunk in a record file. The chunk's row in RocksDB stores this pointer instead of the chunk. It is
 * encoded as a zero byte followed by the fields, in big-endian order. A chunk itself never begins with a zero byte,
 * because it begins with its first position.
 *
 * @param file the number of the file
 * @param offset the offset of the chunk's frame in that file
 * @param length the length of the chunk, without the header of its frame
 * @param checksum the CRC-32C of the chunk
 */
record RecordPointer(long file, long offset, int length, int checksum) {
    private static final byte MARKER = 0;
    private static final int BYTES = 1 + 2 * Long.BYTES + 2 * Integer.BYTES;

    /** Decodes a pointer, or returns null if the value is a chunk. */
    static @Nullable RecordPointer decode(byte[] value) {
        if (value.length != BYTES || value[0] != MARKER) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(value, 1, BYTES - 1);
        return new RecordPointer(in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }
}
