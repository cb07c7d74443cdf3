package io.cairn.consensus.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/**
 * The reserve file, which occupies disk space so that the space can be freed in an emergency. Modified by one thread
 * only.
 */
final class ReserveFile {
    static final String NAME = "reserve";

    private static final int BLOCK_BYTES = 1 << 20;

    private final Path file;
    private final long bytes;
    private volatile long held;

    /**
     * Takes over the file that an earlier process left, if there is one.
     *
     * @param bytes the full size; 0 disables the reserve
     */
    ReserveFile(Path directory, long bytes) throws IOException {
        this.file = directory.resolve(NAME);
        this.bytes = bytes;
        if (Files.exists(file)) {
            held = Files.size(file);
            // The file was only partly written, or the configured size has changed.
            if (held != bytes) {
                release();
            }
        }
    }

    /** Returns the size of the complete file. */
    long bytes() {
        return bytes;
    }

    /** Returns the current size. Thread-safe. */
    long held() {
        return held;
    }

    long missing() {
        return bytes - held;
    }

    /** Frees the space immediately. */
    void release() throws IOException {
        Files.deleteIfExists(file);
        held = 0;
    }

    /**
     * Writes the full file. Setting its length would not allocate the space, and the data is random because some file
     * systems do not store zeros. No fsync: the file is rebuilt if a crash loses it.
     *
     * @throws IOException if there is no space; the partial file is deleted
     */
    void build() throws IOException {
        byte[] noise = new byte[BLOCK_BYTES];
        new SplittableRandom().nextBytes(noise);
        ByteBuffer block = ByteBuffer.wrap(noise);
        try (FileChannel out = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            for (long left = bytes; left > 0; left -= block.limit()) {
                block.clear().limit((int) Math.min(left, BLOCK_BYTES));
                while (block.hasRemaining()) {
                    out.write(block);
                }
            }
            held = bytes;
        } catch (IOException e) {
            release();
            throw e;
        }
    }
}
