package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.BlobFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The record files of one open database. Thread-safe, except where stated. A corrupt or unreadable file causes a {@link FaultException}. */
public final class RecordFiles {
    private final Path directory;
    private final RecordCatalog catalog;
    private final MovedChunks moved;

    /** The size of each file, by its number. */
    private final ConcurrentNavigableMap<Long, Long> sizes;

    private final RecordAppender appender;

    /**
     * The RocksDB sequence number at which this process created each file, by file number. No snapshot up to that
     * sequence number can point into the file.
     */
    private final Map<Long, Long> createdAfter = new ConcurrentHashMap<>();

    /**
     * The files that the flushed database no longer needs. A checkpoint that began earlier may still need them, so they
     * are deleted only when no checkpoint is running.
     */
    private final Set<Long> obsolete = ConcurrentHashMap.newKeySet();

    private final AtomicInteger checkpoints = new AtomicInteger();

    private RecordFiles(Path directory, RecordCatalog catalog, MovedChunks moved, Map<Long, Long> sizes) {
        this.directory = directory;
        this.catalog = catalog;
        this.moved = moved;
        this.sizes = new ConcurrentSkipListMap<>(sizes);
        this.appender = new RecordAppender(directory, this.sizes);
    }

    /** Checks the files of a database that was just opened, and removes what a crash has left behind. */
    public static RecordFiles open(Path directory, RecordCatalog catalog, MovedChunks moved)
            throws IOException, RocksDBException {
        Map<Long, Long> sizes = catalog.verify(directory);
        Set<Path> needed = new HashSet<>();
        for (Map.Entry<Long, Long> file : sizes.entrySet()) {
            Path path = RecordFileFormat.path(directory, file.getKey());
            needed.add(path);
            file.setValue(truncateTornTail(path, file.getValue()));
        }
        for (Path file : DurableFiles.list(directory)) {
            if (RecordFileFormat.isRecordFile(file.toString()) && !needed.contains(file)) {
                Files.delete(file);
            }
        }
        return new RecordFiles(directory, catalog, moved, sizes);
    }

    /**
     * Truncates a torn write at the end of a file, and returns the new size. Intact frames that no pointer refers to
     * are kept, because the file may already have been sealed with them and linked into a snapshot.
     */
    private static long truncateTornTail(Path file, long needed) throws IOException {
        long size = Files.size(file);
        long intact = size == needed ? size : RecordFileFormat.endOfIntactFrames(file, needed, size, bytes -> {});
        if (intact < size) {
            DurableFiles.truncate(file, intact);
        }
        return intact;
    }

    /**
     * Appends the {@linkplain BulkChunks bulk chunks} of an entry durably. Runs on the apply thread.
     *
     * @param index the index of the entry
     * @param changes the entry's changes to the rows of logs and of the state machine
     * @param batch the batch of the entry, to which the change of the catalog is added
     * @return the values to write instead of the chunks that were appended, by key
     */
    public Map<Bytes, byte[]> append(long index, Map<Bytes, Optional<byte[]>> changes, WriteBatch batch)
            throws RocksDBException {
        Map<Bytes, byte[]> chunks = BulkChunks.select(changes);
        if (chunks.isEmpty()) {
            return chunks;
        }
        List<RecordPointer> pointers = appendUninterruptibly(index, chunks);
        RecordPointer last = pointers.get(pointers.size() - 1);
        createdAfter.computeIfAbsent(last.file(), created -> catalog.rocks().getLatestSequenceNumber());
        catalog.put(batch, last.file(), last.offset() + last.frameBytes());
        Iterator<RecordPointer> next = pointers.iterator();
        chunks.replaceAll((key, chunk) -> next.next().encode());
        return chunks;
    }

    /**
     * Appends the chunks with the thread's interrupt flag cleared. A state machine may have left the flag set, which
     * would close the file's channel.
     */
    private List<RecordPointer> appendUninterruptibly(long index, Map<Bytes, byte[]> chunks) {
        boolean interrupted = Thread.interrupted();
        try {
            return appender.append(index, chunks);
        } catch (IOException e) {
            throw new FaultException("cannot write the store: " + e.getMessage(), e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns the chunk that a value of the records family points to, or the value itself if it is not a pointer. */
    public byte[] resolve(byte[] value) {
        RecordPointer pointer = RecordPointer.decode(value);
        return pointer == null ? value : read(pointer);
    }

    byte[] read(RecordPointer pointer) {
        try {
            return sizes.containsKey(pointer.file()) ? RecordFileFormat.read(directory, pointer) : moved.read(pointer);
        } catch (IOException e) {
            requireDeleted(pointer.file(), e);
            return moved.read(pointer);
        }
    }

    /**
     * Throws unless a file is unreadable because it was deleted. A file may be deleted at any time, but it is removed
     * from {@link #sizes} first.
     */
    private void requireDeleted(long number, IOException failure) {
        boolean exists = Files.isReadable(RecordFileFormat.path(directory, number));
        if (!sizes.containsKey(number)) {
            return;
        }
        if (exists && failure instanceof FileNotFoundException) {
            // The process is out of file descriptors, which does not mean that the store is corrupt.
            throw new UncheckedIOException(failure);
        }
        throw FaultException.corruption("cannot read the store: " + failure, failure);
    }

    /** Keeps files from being deleted until {@link #endCheckpoint}. */
    public void beginCheckpoint() {
        checkpoints.incrementAndGet();
    }

    /** Deletes the files that have become obsolete meanwhile, unless another checkpoint is running. */
    public void endCheckpoint() throws IOException {
        checkpoints.decrementAndGet();
        delete(Set.of());
    }

    /** Links the files into a checkpoint that RocksDB has just written. The caller syncs its directory. */
    public void linkInto(Path checkpoint) throws IOException {
        long newest = appender.seal();
        for (long number : sizes.headMap(newest, true).keySet()) {
            try {
                Path link = Files.createLink(
                        RecordFileFormat.path(checkpoint, number), RecordFileFormat.path(directory, number));
                if (number == newest) {
                    // The apply thread may still be syncing its last append.
                    DurableFiles.sync(link);
                }
            } catch (NoSuchFileException e) {
                requireDeleted(number, e);
            }
        }
    }

    /**
     * Returns the CRC-32C of each file that this process has written, by name. The checksum of a file no longer changes
     * once a checkpoint has linked that file.
     */
    public Map<String, Integer> checksums() {
        Map<String, Integer> checksums = new HashMap<>();
        for (long number : sizes.keySet()) {
            Integer checksum = appender.checksum(number);
            if (checksum != null) {
                checksums.put(
                        RecordFileFormat.path(directory, number).getFileName().toString(), checksum);
            }
        }
        return checksums;
    }

    /** Verifies the checksum of every chunk. The throttle receives the size of each frame. */
    public void verify(LongConsumer throttle) {
        new HashMap<>(sizes).forEach((number, size) -> {
            try {
                RecordFileFormat.verify(RecordFileFormat.path(directory, number), size, throttle);
            } catch (IOException e) {
                requireDeleted(number, e);
            }
        });
    }

    /**
     * Returns whether there are so many small files that their chunks should be moved to RocksDB, which merges them.
     */
    public boolean isFragmented() {
        return new BlobFiles(sizes.size(), bytes(), 0).isFragmented();
    }

    /** Returns whether there are neither files nor chunks that were moved out of files. */
    public boolean isUnused() throws RocksDBException {
        AtomicLong chunks = new AtomicLong();
        if (sizes.isEmpty()) {
            moved.list((key, pointer) -> chunks.incrementAndGet());
        }
        return sizes.isEmpty() && chunks.get() == 0;
    }

    /** Returns the total size of the files, including the chunks that have been trimmed. */
    public long bytes() {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Returns the sizes, by number, of the files that are complete in the view, which means that no later entry adds a
     * pointer into them.
     *
     * @param seal whether to seal the newest file, which is otherwise left out
     */
    Map<Long, Long> completeIn(ReadOptions view, boolean seal) throws IOException, RocksDBException {
        long newest = seal ? appender.seal() : Objects.requireNonNullElse(sizes.floorKey(Long.MAX_VALUE), 0L) - 1;
        Map<Long, Long> listed = catalog.sizes(view);
        Map<Long, Long> complete = new TreeMap<>();
        sizes.headMap(newest, true).forEach(complete::put);
        complete.keySet().removeAll(obsolete);
        // A file is incomplete if it has grown since the view was taken. Only the files that this process wrote are
        // checked, because a crash may have left an older file longer than its size in the catalog.
        complete.entrySet()
                .removeIf(file -> appender.checksum(file.getKey()) != null
                        && !file.getValue().equals(listed.get(file.getKey())));
        return complete;
    }

    Path directory() {
        return directory;
    }

    /**
     * Deletes the files immediately, or after the running checkpoints. Call once the database has been flushed without
     * references to the files and no view needs them.
     */
    void delete(Set<Long> numbers) throws IOException {
        obsolete.addAll(numbers);
        // The set is copied first, so that a checkpoint that begins after the check below includes none of these files.
        Set<Long> due = Set.copyOf(obsolete);
        if (checkpoints.get() > 0) {
            return;
        }
        for (long number : due) {
            sizes.remove(number);
            appender.forget(number);
            createdAfter.remove(number);
            obsolete.remove(number);
            Files.deleteIfExists(RecordFileFormat.path(directory, number));
        }
    }

    /** Returns whether a snapshot with this RocksDB sequence number may have pointers into the file. */
    boolean isVisibleAt(long number, long sequence) {
        return sequence > createdAfter.getOrDefault(number, Long.MIN_VALUE);
    }

    RecordCatalog catalog() {
        return catalog;
    }

    MovedChunks moved() {
        return moved;
    }
}
