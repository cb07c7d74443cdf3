package io.cairn.store.recordfile;

import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.Generations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Names, reads and verifies record files. Files are not read through a {@code FileChannel}, because an interrupt would
 * close the channel.
 *
 * <pre>
 * file   = (header chunk)*
 * header = key:byte[17] length:int32 chunkCrc32c:int32 headerCrc32c:int32
 * </pre>
 */
public final class RecordFileFormat {
    private static final int KEY_BYTES = 17;
    private static final int HEADER_BYTES = KEY_BYTES + 3 * Integer.BYTES;

    private RecordFileFormat() {}

    /** Returns whether this name or path is that of a record file. */
    public static boolean isRecordFile(String name) {
        return name.endsWith(Generations.RECORD_FILE_SUFFIX);
    }

    static Path path(Path directory, long number) {
        return directory.resolve(String.format(Locale.ROOT, "%012d", number) + Generations.RECORD_FILE_SUFFIX);
    }

    /**
     * Reads the chunk that a pointer refers to.
     *
     * @throws FaultException if the chunk does not match the pointer's checksum
     */
    static byte[] read(Path path, RecordPointer pointer) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            file.seek(pointer.offset() + HEADER_BYTES);
            byte[] chunk = read(file, pointer.length());
            if (checksum(chunk, chunk.length) != pointer.checksum()) {
                throw corrupt(path, pointer.offset());
            }
            return chunk;
        }
    }

    /**
     * Verifies the checksums of the frames in the first {@code size} bytes of a file.
     *
     * @param throttle a callback that receives the size of each frame
     * @throws FaultException if the file is corrupt
     */
    public static void verify(Path file, long size, LongConsumer throttle) throws IOException {
        long end = endOfIntactFrames(file, 0, size, throttle);
        if (end != size) {
            throw corrupt(file, end);
        }
    }

    /** Returns the offset of the first frame between the two offsets that is incomplete or corrupt, or else {@code to}. */
    static long endOfIntactFrames(Path path, long from, long to, LongConsumer throttle) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            long limit = Math.min(to, file.length());
            long end = from;
            for (file.seek(from); end < limit && skipIntactFrame(file, limit - end); end = file.getFilePointer()) {
                throttle.accept(file.getFilePointer() - end);
            }
            return end;
        }
    }

    private static boolean skipIntactFrame(RandomAccessFile file, long bytesLeft) throws IOException {
        if (bytesLeft < HEADER_BYTES) {
            return false;
        }
        byte[] header = read(file, HEADER_BYTES);
        ByteBuffer fields = ByteBuffer.wrap(header).position(KEY_BYTES);
        int length = fields.getInt();
        int checksum = fields.getInt();
        return checksum(header, fields.position()) == fields.getInt()
                && length <= bytesLeft - HEADER_BYTES
                && checksum(read(file, length), length) == checksum;
    }

    private static byte[] read(RandomAccessFile file, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.readFully(bytes);
        return bytes;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }

    private static FaultException corrupt(Path file, long offset) {
        return FaultException.corruption(file + " is corrupt: checksum mismatch at offset " + offset, null);
    }
}
