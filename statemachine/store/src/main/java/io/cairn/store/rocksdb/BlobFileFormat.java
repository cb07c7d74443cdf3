package io.cairn.store.rocksdb;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Verifies a blob file: a header, records with checksums, and a footer. RocksDB has no API for this verification. It
 * checks the header and the footer only when it opens the file, and a record only when it is read. The format is that
 * of RocksDB's {@code db/blob/blob_log_format.h}.
 */
final class BlobFileFormat {
    private static final int MAGIC = 0x248f37;
    private static final int VERSION = 1;
    private static final byte NO_FLAGS = 0;
    private static final int HEADER_BYTES = 30;
    private static final int FOOTER_BYTES = 32;

    static final int FRAME_BYTES = HEADER_BYTES + FOOTER_BYTES;

    /**
     * The size of a record's fields, which are the key length, the value length and an expiration. They are followed by
     * their own checksum and by the checksum of the key and value.
     */
    private static final int RECORD_FIELDS_BYTES = 3 * Long.BYTES;

    private static final int RECORD_HEADER_BYTES = RECORD_FIELDS_BYTES + 2 * Integer.BYTES;

    /**
     * The size of the read buffer. It is large enough to amortize system calls, and small enough to stay in the CPU
     * cache.
     */
    private static final int BUFFER_BYTES = 128 << 10;

    private BlobFileFormat() {}

    static boolean isFrameIntact(Path path, int familyId) throws IOException {
        // A channel would report an interrupt as an I/O error, which would count as corruption.
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return file.length() >= FRAME_BYTES
                    && Arrays.equals(read(file, 0, HEADER_BYTES), header(familyId))
                    && endsWithChecksum(read(file, file.length() - FOOTER_BYTES, FOOTER_BYTES));
        }
    }

    /**
     * Returns whether all records of a blob file match their checksums.
     *
     * @param throttle a callback that receives the size of each record
     */
    static boolean areRecordsIntact(Path path, LongConsumer throttle) throws IOException {
        long left = Files.size(path) - FRAME_BYTES;
        ByteBuffer header = ByteBuffer.allocate(RECORD_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(new FileInputStream(path.toFile()), BUFFER_BYTES))) {
            in.skipBytes(HEADER_BYTES);
            while (left >= RECORD_HEADER_BYTES) {
                in.readFully(header.array());
                long length = header.getLong(0) + header.getLong(Long.BYTES);
                left -= RECORD_HEADER_BYTES + length;
                if (header.getInt(RECORD_FIELDS_BYTES) != MaskedChecksum.of(header.array(), 0, RECORD_FIELDS_BYTES)
                        || left < 0
                        || header.getInt(RECORD_FIELDS_BYTES + Integer.BYTES) != checksum(in, length, buffer)) {
                    return false;
                }
                throttle.accept(RECORD_HEADER_BYTES + length);
            }
        }
        return left == 0;
    }

    private static int checksum(DataInputStream in, long length, byte[] buffer) throws IOException {
        CRC32C checksum = new CRC32C();
        for (long left = length; left > 0; left -= buffer.length) {
            int part = (int) Math.min(left, buffer.length);
            in.readFully(buffer, 0, part);
            checksum.update(buffer, 0, part);
        }
        return MaskedChecksum.of(checksum);
    }

    private static byte[] read(RandomAccessFile file, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(position);
        file.readFully(bytes);
        return bytes;
    }

    /**
     * Returns the expected header. The header has no checksum, but is the same in all files of a family. It ends with
     * an empty expiration range.
     */
    private static byte[] header(int familyId) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(familyId)
                .put(NO_FLAGS)
                .put(RocksTuning.BLOB_COMPRESSION.getValue())
                .array();
    }

    private static boolean endsWithChecksum(byte[] footer) {
        int length = footer.length - Integer.BYTES;
        int stored = ByteBuffer.wrap(footer).order(ByteOrder.LITTLE_ENDIAN).getInt(length);
        return stored == MaskedChecksum.of(footer, 0, length);
    }
}
