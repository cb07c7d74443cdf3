package io.cairn.store.rocksdb;

import java.util.zip.CRC32C;

/** A CRC32C as RocksDB stores it: rotated, and with a constant added. See RocksDB's {@code util/crc32c.h}. */
final class MaskedChecksum {
    private static final int ROTATION = 15;
    private static final int DELTA = 0xa282ead8;

    private MaskedChecksum() {}

    static int of(byte[] bytes, int offset, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, offset, length);
        return of(checksum);
    }

    static int of(CRC32C checksum) {
        return Integer.rotateRight((int) checksum.getValue(), ROTATION) + DELTA;
    }
}
