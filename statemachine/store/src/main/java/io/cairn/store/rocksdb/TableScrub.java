package io.cairn.store.rocksdb;

import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies the checksums of an open database's tables and blob files, a part at a time. RocksDB's own verification cannot be
 * paced, skips blob files, and trusts the indexes and filters that it has in memory.
 */
public final class TableScrub {
    /** An open iterator keeps files on disk that compactions have replaced, so it is reopened after this many bytes. */
    private static final long PART_BYTES = 8 << 20;

    private TableScrub() {}

    /** @param records the family that has blob files; null if the database has no such family */
    public static void run(RocksDB rocks, @Nullable ColumnFamilyHandle records, LongConsumer throttle)
            throws RocksDBException {
        verifyTables(rocks, throttle);
        if (records == null || BlobFiles.of(rocks, records).count() == 0) {
            return;
        }
        verifyFrames(rocks, records, throttle);
        byte[] from = new byte[0];
        while (from != null) {
            from = verifyBlobs(rocks, records, from, throttle);
        }
    }

    private static void verifyFrames(RocksDB rocks, ColumnFamilyHandle records, LongConsumer throttle)
            throws RocksDBException {
        for (String name : liveBlobFiles(rocks)) {
            try {
                verifyFrame(Path.of(rocks.getName(), name), records.getID());
            } catch (RocksDBException e) {
                // A compaction may have deleted the file.
                if (liveBlobFiles(rocks).contains(name)) {
                    throw e;
                }
            }
            throttle.accept(BlobFileFrame.BYTES);
        }
    }

    private static void verifyFrame(Path file, int familyId) throws RocksDBException {
        try {
            if (!BlobFileFrame.isIntact(file, familyId)) {
                throw failure(Status.Code.Corruption, "the header or the footer of " + file + " is damaged");
            }
        } catch (IOException e) {
            throw Files.notExists(file)
                    ? failure(Status.Code.Corruption, "a file of records is missing: " + file)
                    : failure(Status.Code.IOError, file + ": " + e.getMessage());
        }
    }

    private static RocksDBException failure(Status.Code code, String message) {
        return new RocksDBException(message, new Status(code, Status.SubCode.None, message));
    }

    private static List<String> liveBlobFiles(RocksDB rocks) throws RocksDBException {
        return rocks.getLiveFiles(false).files.stream()
                .filter(name -> name.endsWith(".blob"))
                .toList();
    }

    /** An iterator reads and verifies the blob of each row that it comes to. Returns where to go on, or null at the end. */
    private static byte @Nullable [] verifyBlobs(
            RocksDB rocks, ColumnFamilyHandle records, byte[] from, LongConsumer throttle) throws RocksDBException {
        long read = 0;
        byte[] next;

        try (ReadOptions uncached = new ReadOptions().setFillCache(false);
                RocksIterator rows = rocks.newIterator(records, uncached)) {
            for (rows.seek(from); rows.isValid() && read < PART_BYTES; rows.next()) {
                read += rows.value().length;
            }
            rows.status();
            next = rows.isValid() ? rows.key() : null;
        }
        throttle.accept(read);
        return next;
    }

    private static void verifyTables(RocksDB rocks, LongConsumer throttle) throws RocksDBException {
        // Only a reader that knows the filter policy finds the partitions of a filter.
        try (Tuning tuning = new Tuning(StoreOptions.DEFAULTS, false);
                Options direct = new Options(tuning.database(), tuning.of(Family.LATEST)).setUseDirectReads(true);
                Options buffered = new Options(tuning.database(), tuning.of(Family.LATEST))) {
            for (LiveFileMetaData table : rocks.getLiveFilesMetaData()) {
                try {
                    verify(path(table), direct, buffered);
                } catch (RocksDBException e) {
                    // A compaction may have deleted the table, after verifying the data that it kept.
                    if (isLive(rocks, table)) {
                        throw e;
                    }
                }
                throttle.accept(table.size());
            }
        }
    }

    private static void verify(Path table, Options direct, Options buffered) throws RocksDBException {
        try {
            verify(table, direct);
        } catch (RocksDBException e) {
            if (RocksFailures.isCorrupt(e)) {
                throw e;
            }
            // Not every file system has direct I/O.
            verify(table, buffered);
        }
    }

    private static void verify(Path table, Options options) throws RocksDBException {
        try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            reader.verifyChecksum();
        }
    }

    private static boolean isLive(RocksDB rocks, LiveFileMetaData table) {
        List<LiveFileMetaData> live = rocks.getLiveFilesMetaData();
        return live.stream().anyMatch(other -> other.fileName().equals(table.fileName()));
    }

    private static Path path(LiveFileMetaData table) {
        return Path.of(table.path(), table.fileName());
    }
}
