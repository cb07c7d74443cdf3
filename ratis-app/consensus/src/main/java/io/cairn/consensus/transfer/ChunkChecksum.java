package io.cairn.consensus.transfer;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The checksum of one chunk. TCP's checksum fails to detect one in 65,536 corrupt packets, which is too many for large
 * files.
 */
final class ChunkChecksum {
    private ChunkChecksum() {}

    /** Returns the CRC-32C of the buffer's remaining bytes, and consumes them. */
    static int of(ByteBuffer data) {
        CRC32C sum = new CRC32C();
        sum.update(data);
        return (int) sum.getValue();
    }
}
