package io.cairn.store.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The header and the footer of a blob file. RocksDB checks them only when it opens the file, so damage there would go
 * unnoticed until the next start. The format is that of RocksDB's {@code db/blob/blob_log_format.h}.
 */
final class BlobFileFrame {
    private static final int MAGIC = 0x248f37;
    private static final int VERSION = 1;
    private static final byte NO_FLAGS = 0;
    private static final int HEADER_BYTES = 30;
    private static final int FOOTER_BYTES = 32;

    static final int BYTES = HEADER_BYTES + FOOTER_BYTES;

    private BlobFileFrame() {}

    static boolean isIntact(Path path, int familyId) throws IOException {
        // A channel would report an interrupt as an I/O error, which counts as damage.
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return file.length() >= BYTES
                    && Arrays.equals(read(file, 0, HEADER_BYTES), header(familyId))
                    && endsWithChecksum(read(file, file.length() - FOOTER_BYTES, FOOTER_BYTES));
        }
    }

    private static byte[] read(RandomAccessFile file, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(position);
        file.readFully(bytes);
        return bytes;
    }

    /** The header has no checksum, but is the same in all files of a family. It ends with an empty expiration range. */
    private static byte[] header(int familyId) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(familyId)
                .put(NO_FLAGS)
                .put(Tuning.BLOB_COMPRESSION.getValue())
                .array();
    }

    private static boolean endsWithChecksum(byte[] footer) {
        int length = footer.length - Integer.BYTES;
        int stored = ByteBuffer.wrap(footer).order(ByteOrder.LITTLE_ENDIAN).getInt(length);
        return stored == MaskedChecksum.of(footer, 0, length);
    }
}
