package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the newest record file until it is full or another thread seals it. A sealed file never changes again. The
 * apply thread never waits for the sealing thread. The sealing thread waits for the append in progress, but not for its
 * fsync.
 */
final class RecordAppender {
    /**
     * The size at which a record file is full. A file is deleted as a whole, so trimming a log frees disk space in
     * steps of this size.
     */
    static final long FILE_BYTES = 32L << 20;

    /**
     * The size of the write buffer. It is large enough to amortize system calls, and small enough to stay in the CPU
     * cache.
     */
    private static final int BUFFER_BYTES = 256 << 10;

    /** How long a sealing thread waits for an append in progress before it assumes that the disk hangs. */
    private static final Duration APPEND_TIMEOUT = Duration.ofMinutes(10);

    private sealed interface State {}

    private record Open(RecordFileWriter file) implements State {}

    /**
     * No file is open. Instances are compared by identity, so that a sealing thread detects any append that happened in
     * the meantime.
     */
    private static final class Sealed implements State {}

    private record Appending(CountDownLatch done) implements State {}

    /**
     * An append has failed. The newest file may end with a partial frame, so it must never be linked into a snapshot.
     */
    private record Failed() implements State {}

    private final Path directory;
    private final Map<Long, Long> sizes;
    private final Map<Long, Integer> checksums = new ConcurrentHashMap<>();
    private final AtomicReference<State> state = new AtomicReference<>(new Sealed());

    /** The write buffer. It is allocated by the first append, because most stores never write a record file. */
    private @Nullable ByteBuffer buffer;

    /**
     * Creates an appender for a directory whose existing files are all sealed.
     *
     * @param sizes the sizes of the files by number, which each append updates
     */
    RecordAppender(Path directory, Map<Long, Long> sizes) {
        this.directory = directory;
        this.sizes = sizes;
    }

    /**
     * Appends the chunks to one file, and syncs it. Runs on the apply thread.
     *
     * @param index the index of the entry, which is higher than the number of any file
     */
    List<RecordPointer> append(long index, Map<Bytes, byte[]> chunks) throws IOException {
        Appending appending = new Appending(new CountDownLatch(1));
        State before = Objects.requireNonNull(state.getAndSet(appending));
        State after = new Failed();
        RecordFileWriter file;
        List<RecordPointer> pointers;
        try {
            file = fileToContinue(before, index);
            buffer = buffer == null ? ByteBuffer.allocateDirect(BUFFER_BYTES) : buffer;
            pointers = file.append(chunks, buffer);
            sizes.put(file.number(), file.size());
            checksums.put(file.number(), file.checksum());
            after = new Open(file);
        } finally {
            state.set(after);
            appending.done().countDown();
        }
        DurableFiles.sync(file.path());
        return pointers;
    }

    private RecordFileWriter fileToContinue(State before, long index) throws IOException {
        requireIntact(before);
        return before instanceof Open open && open.file().size() < FILE_BYTES
                ? open.file()
                : new RecordFileWriter(directory, index);
    }

    /**
     * Makes later appends begin a new file. Returns a file number such that no file up to that number will change any
     * more. Thread-safe.
     */
    long seal() throws IOException {
        while (true) {
            State current = Objects.requireNonNull(state.get());
            requireIntact(current);
            if (current instanceof Appending appending) {
                await(appending);
                continue;
            }
            long newest =
                    sizes.keySet().stream().mapToLong(Long::longValue).max().orElse(0);
            if (state.compareAndSet(current, new Sealed())) {
                return newest;
            }
        }
    }

    private static void await(Appending appending) throws IOException {
        try {
            if (!appending.done().await(APPEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(
                        "a write to a record file has not completed within " + APPEND_TIMEOUT.toMinutes() + " minutes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a write to a record file");
        }
    }

    private static void requireIntact(State state) throws IOException {
        if (state instanceof Failed) {
            throw new IOException("an earlier write to a record file has failed");
        }
    }

    /** Returns the CRC-32C of a sealed file, if this process has written it. */
    @Nullable
    Integer checksum(long number) {
        return checksums.get(number);
    }

    void forget(long number) {
        checksums.remove(number);
    }
}
