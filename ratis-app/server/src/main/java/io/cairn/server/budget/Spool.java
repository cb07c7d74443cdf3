package io.cairn.server.budget;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A buffer that holds one response until its client has read it. The bytes stay on the heap while the budget allows,
 * and otherwise move to a temporary file. One thread writes the spool and then opens readers, which may be handed to
 * other threads. The spool is freed when the writer and all readers have closed it. Reads and writes throw
 * {@link SpoolException}.
 */
public final class Spool extends OutputStream {
    /**
     * The unit of heap allocation and of writes to the file; far below the size at which G1 treats an array as
     * humongous.
     */
    private static final int CHUNK_BYTES = 32 << 10;

    /**
     * The number of bytes of disk budget that a spool acquires at a time. Each file is charged at least this much,
     * which also bounds the number of open files.
     */
    private static final long DISK_STEP_BYTES = 1 << 20;

    private final Spools spools;
    private final BooleanSupplier awaitSpace;
    private final AtomicInteger references = new AtomicInteger(1);

    /** The chunks before the tail, whose positions never change. The list is empty once the spool has moved to a file. */
    private final List<ByteBuffer> chunks = new ArrayList<>();

    private byte[] tail = {};
    private int tailBytes;
    private @Nullable FileChannel file;
    private long size;
    private long memoryCharged;
    private long diskCharged;
    private boolean memoryShort;
    private boolean closed;

    Spool(Spools spools, BooleanSupplier awaitSpace) {
        this.spools = spools;
        this.awaitSpace = awaitSpace;
    }

    public long size() {
        return size;
    }

    /** Returns the budget that holds the bytes. */
    public Budget budget() {
        return file == null ? spools.memory() : spools.disk();
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (tailBytes == CHUNK_BYTES) {
                nextChunk();
            } else if (tailBytes == tail.length) {
                growTail(length - done);
            }
            int part = Math.min(length - done, tail.length - tailBytes);
            System.arraycopy(bytes, offset + done, tail, tailBytes, part);
            tailBytes += part;
            size += part;
            done += part;
        }
    }

    /** Adds the remaining bytes of a heap buffer, without a copy if memory allows. Nobody may change them afterwards. */
    public void share(ByteBuffer bytes) {
        int retained = bytes.array().length;
        if (file != null
                || memoryShort
                || size + retained > spools.memoryBytesOfOne()
                || !spools.memory().tryAcquire(retained)) {
            write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            return;
        }
        memoryCharged += retained;
        chunks.add(ByteBuffer.wrap(tail, 0, tailBytes));
        chunks.add(bytes.slice());
        size += bytes.remaining();
        tail = new byte[0];
        tailBytes = 0;
    }

    private void growTail(int wanted) {
        int length = (int) Math.min(CHUNK_BYTES, Math.max(2L * tail.length, (long) tailBytes + wanted));
        int more = length - tail.length;
        if (!spools.memory().tryAcquire(more)) {
            spools.memory().charge(more);
            memoryShort = true;
        }
        memoryCharged += more;
        tail = Arrays.copyOf(tail, length);
    }

    private void nextChunk() {
        boolean staysInMemory = file == null
                && !memoryShort
                && (size < spools.memoryBytesOfOne() || !spools.disk().hasAvailable(size + DISK_STEP_BYTES))
                && spools.memory().tryAcquire(CHUNK_BYTES);
        if (staysInMemory) {
            memoryCharged += CHUNK_BYTES;
            chunks.add(ByteBuffer.wrap(tail));
            tail = new byte[CHUNK_BYTES];
            tailBytes = 0;
        } else {
            moveToFile();
            keepMemory(CHUNK_BYTES);
        }
    }

    private void moveToFile() {
        acquireDisk();
        try {
            FileChannel to = file == null ? spools.openFile() : file;
            file = to;
            for (ByteBuffer chunk : chunks) {
                writeFully(to, chunk.duplicate());
            }
            writeFully(to, ByteBuffer.wrap(tail, 0, tailBytes));
        } catch (IOException e) {
            throw new SpoolException("cairn: the response does not fit in memory, and writing it to disk failed", e);
        }
        chunks.clear();
        tailBytes = 0;
    }

    private void acquireDisk() {
        if (diskCharged > size) {
            return;
        }
        long more = size - diskCharged + DISK_STEP_BYTES;
        while (!spools.disk().tryAcquire(more)) {
            if (!awaitSpace.getAsBoolean()) {
                throw new SpoolException(
                        "cairn: the response fits neither in memory nor on this peer's disk; request fewer keys", null);
            }
        }
        diskCharged += more;
    }

    private static void writeFully(FileChannel to, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            // The JDK writes through a direct buffer that is as large as the write, and then caches that buffer.
            int written = to.write(bytes.slice(bytes.position(), Math.min(bytes.remaining(), CHUNK_BYTES)));
            bytes.position(bytes.position() + written);
        }
    }

    private void keepMemory(long bytes) {
        if (memoryCharged > bytes) {
            spools.memory().release(memoryCharged - bytes);
            memoryCharged = bytes;
        }
    }

    /** Finishes writing, and returns a reader from the first byte. The caller must close it. */
    public Reader open() {
        if (tail.length > 0
                && (file != null || memoryShort && (size > Account.ALLOWANCE_BYTES || spools.isNearlyOverdrawn()))) {
            moveToFile();
            tail = new byte[0];
            keepMemory(0);
        }
        references.incrementAndGet();
        return new Reader();
    }

    /** Releases the writer's reference. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            release();
        }
    }

    private void release() {
        if (references.decrementAndGet() > 0) {
            return;
        }
        chunks.clear();
        keepMemory(0);
        spools.discard(file, diskCharged);
    }

    /** Reads a spool once. Not thread-safe. */
    public final class Reader extends InputStream {
        private long position;
        private int chunkIndex;
        private int chunkOffset;
        private boolean closed;

        private Reader() {}

        public Spool spool() {
            return Spool.this;
        }

        public long remaining() {
            return size - position;
        }

        /** Fills the buffer, which must not have more space than {@link #remaining}. */
        public void readFully(ByteBuffer into) {
            try {
                while (into.hasRemaining()) {
                    position += file == null ? readChunk(into) : readFile(file, into);
                }
            } catch (IOException e) {
                throw new SpoolException("cairn: reading the response back from disk failed", e);
            }
        }

        private int readChunk(ByteBuffer into) {
            ByteBuffer chunk =
                    chunkIndex < chunks.size() ? chunks.get(chunkIndex) : ByteBuffer.wrap(tail, 0, tailBytes);
            int length = Math.min(into.remaining(), chunk.limit() - chunkOffset);
            into.put(chunk.array(), chunk.arrayOffset() + chunkOffset, length);
            chunkOffset += length;
            if (chunkOffset == chunk.limit()) {
                chunkIndex++;
                chunkOffset = 0;
            }
            return length;
        }

        private int readFile(FileChannel from, ByteBuffer into) throws IOException {
            int read = from.read(into, position);
            if (read < 0) {
                throw new EOFException();
            }
            return read;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        /**
         * Reads at most one chunk. The JDK reads a file through a direct buffer that is as large as the read, and then
         * caches that buffer.
         */
        @Override
        public int read(byte[] bytes, int offset, int length) {
            int part = (int) Math.min(Math.min(length, CHUNK_BYTES), remaining());
            readFully(ByteBuffer.wrap(bytes, offset, part));
            return part == 0 && length > 0 ? -1 : part;
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                release();
            }
        }
    }
}
