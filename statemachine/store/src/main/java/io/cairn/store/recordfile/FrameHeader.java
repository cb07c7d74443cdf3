package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Precedes each chunk in a record file. It has a checksum of its own, so that the chunks of a file can be listed without being read.
 *
 * <pre>
 * header = key:byte[17] length:int32 chunkCrc32c:int32 headerCrc32c:int32
 * </pre>
 *
 * @param key the key of the chunk's row
 */
record FrameHeader(Bytes key, int length, int checksum) {
    /** The length of a chunk's key, which consists of a prefix byte, the ID of the log and a position. */
    private static final int KEY_BYTES = 1 + 2 * Long.BYTES;

    static final int BYTES = KEY_BYTES + 3 * Integer.BYTES;

    FrameHeader {
        if (key.length() != KEY_BYTES) {
            throw new IllegalArgumentException("not the key of a chunk: " + key);
        }
    }

    static FrameHeader of(Bytes key, byte[] chunk) {
        return new FrameHeader(key, chunk.length, checksum(chunk, chunk.length));
    }

    static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }

    byte[] encode() {
        ByteBuffer out =
                ByteBuffer.allocate(BYTES).put(key.unsafeArray()).putInt(length).putInt(checksum);
        return out.putInt(checksum(out.array(), out.position())).array();
    }

    /** Decodes a header, or returns null if it is corrupt. */
    static @Nullable FrameHeader decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        byte[] key = new byte[KEY_BYTES];
        FrameHeader header = new FrameHeader(Bytes.unsafeWrap(key), in.get(key).getInt(), in.getInt());
        return checksum(bytes, in.position()) == in.getInt() ? header : null;
    }

    RecordPointer pointer(long file, long offset) {
        return new RecordPointer(file, offset, length, checksum);
    }
}
