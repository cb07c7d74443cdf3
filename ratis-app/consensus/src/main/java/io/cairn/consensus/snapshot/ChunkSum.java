package io.cairn.consensus.snapshot;

import java.util.zip.CRC32C;

/** The checksum of one chunk. TCP's checksum misses one damaged packet in 65536, which is too many for large files. */
final class ChunkSum {
    private ChunkSum() {}

    static int of(byte[] data) {
        CRC32C sum = new CRC32C();
        sum.update(data);
        return (int) sum.getValue();
    }
}
