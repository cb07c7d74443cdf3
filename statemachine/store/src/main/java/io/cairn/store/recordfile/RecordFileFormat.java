package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.Generations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Names, reads and verifies record files. A file is named after the index of the entry that created it, and is a
 * sequence of frames, each of which consists of a {@link FrameHeader} and a chunk. Files are not read through a
 * {@code FileChannel}, because an interrupt would close the channel.
 */
public final class RecordFileFormat {

    /**
     * The size of the read buffer. It is large enough to amortize system calls, and small enough to stay in the CPU
     * cache.
     */
    private static final int BUFFER_BYTES = 64 << 10;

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
    static byte[] read(Path directory, RecordPointer pointer) throws IOException {
        Path path = path(directory, pointer.file());
        byte[] chunk = new byte[pointer.length()];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            file.seek(pointer.offset() + FrameHeader.BYTES);
            file.readFully(chunk);
        }
        if (FrameHeader.checksum(chunk, chunk.length) != pointer.checksum()) {
            throw corrupt(path, pointer.offset());
        }
        return chunk;
    }

    /**
     * Verifies the checksums of a complete file.
     *
     * @throws FaultException if the file is corrupt
     */
    public static void verify(Path file) throws IOException {
        verify(file, file.toFile().length(), bytes -> {});
    }

    /**
     * Verifies the checksums of the frames in the first {@code size} bytes of a file.
     *
     * @param throttle a callback that receives the size of each frame
     */
    static void verify(Path file, long size, LongConsumer throttle) throws IOException {
        long end = endOfIntactFrames(file, 0, size, throttle);
        if (end != size) {
            throw corrupt(file, end);
        }
    }

    /** Returns the offset of the first frame between the two offsets that is incomplete or corrupt, or else {@code to}. */
    static long endOfIntactFrames(Path path, long from, long to, LongConsumer throttle) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            long limit = Math.min(to, file.length());
            long end = from;
            while (end < limit) {
                FrameHeader header = readHeader(file, end, limit);
                if (header == null || checksum(file, header.length(), buffer) != header.checksum()) {
                    break;
                }
                end += FrameHeader.BYTES + header.length();
                throttle.accept(FrameHeader.BYTES + header.length());
            }
            return end;
        }
    }

    /**
     * Reads the header at an offset. Returns null if the header is incomplete or corrupt, or if its frame extends
     * beyond the limit.
     */
    private static @Nullable FrameHeader readHeader(RandomAccessFile file, long offset, long limit) throws IOException {
        if (limit - offset < FrameHeader.BYTES) {
            return null;
        }
        byte[] bytes = new byte[FrameHeader.BYTES];
        file.seek(offset);
        file.readFully(bytes);
        FrameHeader header = FrameHeader.decode(bytes);
        return header != null && header.length() <= limit - offset - FrameHeader.BYTES ? header : null;
    }

    /**
     * Passes the key and the pointer of each chunk in a file to the visitor, until that returns false. Reads only the headers.
     *
     * @throws FaultException if a header is corrupt
     */
    static void list(Path directory, long number, long size, BiPredicate<Bytes, RecordPointer> visitor)
            throws IOException {
        Path path = path(directory, number);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            boolean more = true;
            for (long offset = 0; more && offset < size; ) {
                FrameHeader header = readHeader(file, offset, size);
                if (header == null) {
                    throw corrupt(path, offset);
                }
                RecordPointer pointer = header.pointer(number, offset);
                more = visitor.test(header.key(), pointer);
                offset += pointer.frameBytes();
            }
        }
    }

    private static int checksum(RandomAccessFile file, int length, byte[] buffer) throws IOException {
        CRC32C checksum = new CRC32C();
        for (int left = length; left > 0; left -= buffer.length) {
            int part = Math.min(left, buffer.length);
            file.readFully(buffer, 0, part);
            checksum.update(buffer, 0, part);
        }
        return (int) checksum.getValue();
    }

    private static FaultException corrupt(Path file, long offset) {
        return FaultException.corruption(file + " is corrupt: checksum mismatch at offset " + offset, null);
    }
}
