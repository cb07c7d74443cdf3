package io.cairn.store.recordfile;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the live chunks of record files into RocksDB, and deletes the files. It runs before anything else uses the
 * database. A crash at any step loses nothing, because a row holds either a pointer or the chunk, and a file is deleted
 * only after the database was flushed without pointers to it. Trimmed chunks are never read, so their corruption does
 * not matter.
 */
public final class RecordFileConversion {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFileConversion.class);

    private static final byte[] FIRST_MOVED_ROW = {RecordFiles.MOVED_KEY_PREFIX};
    private static final byte[] AFTER_MOVED_ROWS = {RecordFiles.MOVED_CHUNK_PREFIX + 1};

    /** The free disk space that is never used. With the default settings, a peer needs 640 MiB to accept writes. */
    static final long RESERVED_BYTES = 1L << 30;

    /** Makes all earlier writes to the database durable. */
    @FunctionalInterface
    public interface Flush {
        void run() throws RocksDBException;
    }

    private final RecordFiles files;
    private final RocksDB rocks;
    private final ColumnFamilyHandle meta;
    private final ColumnFamilyHandle records;
    private final LogInterval progress = LogInterval.immediate(Clock.SYSTEM);

    /** The bytes that rows point to, by file. This includes deleted files whose chunks were moved. */
    private final Map<Long, Long> liveBytes = new HashMap<>();

    private long copiedBytes;

    public RecordFileConversion(Path directory, RocksDB rocks, ColumnFamilyHandle meta, ColumnFamilyHandle records)
            throws RocksDBException {
        this.files = RecordFiles.list(directory, rocks, meta);
        this.rocks = rocks;
        this.meta = meta;
        this.records = records;
    }

    /**
     * Runs the conversion, and returns the files that remain. It uses at most half of the free space beyond {@link #RESERVED_BYTES}, because the space of a deleted file becomes free only when no snapshot links that file.
     */
    public RecordFiles run(long freeBytes, Flush flush) throws IOException, RocksDBException {
        Map<Long, Long> remaining = new HashMap<>(files.sizes());
        if ((!remaining.isEmpty() || hasMovedChunks())
                && forEachPointer(
                        (key, value, pointer) -> liveBytes.merge(pointer.file(), (long) pointer.length(), Long::sum))) {
            try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
                copyChunks(filesWithin((freeBytes - RESERVED_BYTES) / 2), unlogged);
                liveBytes.values().removeIf(bytes -> bytes == 0);
                deleteUnreferencedRows(unlogged);
            }
            flush.run();
            remaining.keySet().retainAll(liveBytes.keySet());
        }
        cleanUp(remaining);
        if (!remaining.isEmpty()) {
            LOG.warn(
                    "{} record files of Cairn 1.1 are corrupt or need more free disk space to be converted. To release their space, trim their logs or free disk space, and then restart this peer",
                    remaining.size());
        }
        return new RecordFiles(files.directory(), Map.copyOf(remaining));
    }

    /** Chooses whole files, because copying part of a file frees nothing. Those with the least to copy come first. */
    private Set<Long> filesWithin(long bytesMax) {
        Set<Long> chosen = new HashSet<>();
        long bytes = 0;
        for (Map.Entry<Long, Long> file : liveBytes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .toList()) {
            bytes += file.getValue();
            if (bytes <= bytesMax) {
                chosen.add(file.getKey());
            }
        }
        return chosen;
    }

    private boolean hasMovedChunks() {
        try (RocksIterator rows = rocks.newIterator(records)) {
            rows.seek(FIRST_MOVED_ROW);
            return rows.isValid() && rows.key()[0] == RecordFiles.MOVED_KEY_PREFIX;
        }
    }

    /** Returns whether every row was visited. A corrupt table or blob file ends the scan early. */
    private boolean forEachPointer(Visitor visitor) {
        try (ReadOptions uncached = new ReadOptions().setFillCache(false);
                RocksIterator rows = rocks.newIterator(records, uncached)) {
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                byte[] value = rows.value();
                RecordPointer pointer = RecordPointer.decode(value);
                if (pointer != null) {
                    visitor.visit(rows.key(), value, pointer);
                }
                if (progress.tryAcquire()) {
                    LOG.info(
                            "converting the record files of Cairn 1.1: {} of {} bytes copied",
                            copiedBytes,
                            files.bytes());
                }
            }
            rows.status();
            return true;
        } catch (RocksDBException failure) {
            LOG.warn("cannot convert the remaining record files: {}", failure.getMessage());
            return false;
        }
    }

    private void copyChunks(Set<Long> chosen, WriteOptions options) {
        forEachPointer((key, value, pointer) -> {
            try {
                if (chosen.contains(pointer.file())) {
                    rocks.put(records, options, key, files.resolve(value, rocks, records));
                    liveBytes.merge(pointer.file(), (long) -pointer.length(), Long::sum);
                    copiedBytes += pointer.length();
                }
            } catch (FaultException corrupt) {
                // The rest of the data stays available. A read or a check of this chunk reports the corruption.
                LOG.debug("cannot convert a chunk", corrupt);
            }
        });
    }

    private void deleteUnreferencedRows(WriteOptions options) throws RocksDBException {
        for (long number : files.sizes().keySet()) {
            if (!liveBytes.containsKey(number)) {
                rocks.delete(meta, options, RecordFiles.sizeKey(number));
            }
        }
        if (files.sizes().keySet().containsAll(liveBytes.keySet())) {
            rocks.deleteRange(records, options, FIRST_MOVED_ROW, AFTER_MOVED_ROWS);
        }
    }

    /** Deletes all other record files, and truncates the torn write that a crash may have left in a remaining file. */
    private void cleanUp(Map<Long, Long> remaining) throws IOException {
        Set<Path> needed = new HashSet<>();
        for (Map.Entry<Long, Long> file : remaining.entrySet()) {
            Path path = RecordFileFormat.path(files.directory(), file.getKey());
            needed.add(path);
            // Intact frames are kept, because a snapshot may link the file with them.
            long intact = RecordFileFormat.endOfIntactFrames(path, file.getValue(), Long.MAX_VALUE, bytes -> {});
            if (intact < Files.size(path)) {
                DurableFiles.truncate(path, intact);
            }
        }
        for (Path file : DurableFiles.list(files.directory())) {
            if (RecordFileFormat.isRecordFile(file.toString()) && !needed.contains(file)) {
                Files.delete(file);
            }
        }
    }

    private interface Visitor {
        void visit(byte[] key, byte[] value, RecordPointer pointer) throws RocksDBException;
    }
}
