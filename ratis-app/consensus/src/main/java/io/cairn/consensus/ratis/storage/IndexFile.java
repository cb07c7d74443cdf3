package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A slot in a file that holds one number and its complement, each in eight big-endian bytes. It is overwritten in
 * place, which is atomic because it fits into one sector.
 *
 * <p>A write survives a process crash immediately, and survives a power loss after the next {@link #sync}. One thread
 * at a time writes, and any thread may sync.
 */
final class IndexFile implements AutoCloseable {
    private static final int BYTES = 2 * Long.BYTES;

    private final Path path;
    private final int offset;

    /** The open file. It is not accessed through a channel, because an interrupt would close a channel. */
    private final RandomAccessFile file;

    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    private volatile long value;
    private volatile long writes;
    private long syncedWrites;

    /** Creates the file if it is missing. Slots count from 0. */
    IndexFile(Path path, int slot) throws IOException {
        this.offset = slot * BYTES;
        this.path = path;
        this.value = read(path, slot);
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Returns the value in a slot, or 0 if the file is missing or corrupt. */
    static long read(Path path, int slot) throws IOException {
        int at = slot * BYTES;
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(path) ? Files.readAllBytes(path) : new byte[0]);
        return bytes.limit() >= at + BYTES && bytes.getLong(at) == ~bytes.getLong(at + Long.BYTES)
                ? bytes.getLong(at)
                : 0;
    }

    long value() {
        return value;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // There is only one writer at a time.
    void write(long next) throws IOException {
        file.seek(offset);
        file.write(buffer.putLong(0, next).putLong(Long.BYTES, ~next).array());
        value = next;
        writes++;
    }

    /** Blocks until what has been written is durable. */
    synchronized void sync() throws IOException {
        long written = writes;
        if (written > syncedWrites) {
            DurableFiles.sync(path);
            syncedWrites = written;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
