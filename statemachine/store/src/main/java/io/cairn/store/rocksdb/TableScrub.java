package io.cairn.store.rocksdb;

import io.cairn.store.row.Family;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies the checksums of an open database's tables and blob files, a part at a time. RocksDB's own verification
 * cannot be throttled, skips blob files, and trusts the indexes and filters that it has in memory.
 */
public final class TableScrub {
    private TableScrub() {}

    /**
     * Verifies all tables and blob files.
     *
     * @param records the family that has blob files, or null if the database has no such family
     */
    public static void run(RocksDB rocks, @Nullable ColumnFamilyHandle records, LongConsumer throttle)
            throws RocksDBException {
        verifyTables(rocks, throttle);
        if (records != null) {
            forEachBlobFile(rocks, file -> {
                verifyFrame(file, records.getID());
                throttle.accept(BlobFileFormat.FRAME_BYTES);
                verifyRecords(file, throttle);
            });
        }
    }

    /**
     * Verifies that no table is missing, and that the blob files belong to their family. {@link #verifyFile} cannot
     * check either.
     */
    public static void verifyStructure(RocksDB rocks, @Nullable ColumnFamilyHandle records) throws RocksDBException {
        for (LiveFileMetaData table : rocks.getLiveFilesMetaData()) {
            if (path(table).toFile().length() != table.size()) {
                throw failure(Status.Code.Corruption, path(table) + " is missing or has the wrong size");
            }
        }
        if (records != null) {
            forEachBlobFile(rocks, file -> verifyFrame(file, records.getID()));
        }
    }

    /**
     * Verifies a single table or the records of a single blob file, reading through the page cache. Ignores other
     * files.
     */
    public static void verifyFile(Path file) throws RocksDBException {
        if (Generations.isTable(file)) {
            try (RocksTuning tuning = new RocksTuning(StoreOptions.DEFAULTS, false);
                    Options buffered = new Options(tuning.database(), tuning.of(Family.LATEST))) {
                verify(file, buffered);
            }
        } else if (file.toString().endsWith(".blob")) {
            verifyRecords(file, bytes -> {});
        }
    }

    private interface BlobFileCheck {
        void verify(Path file) throws RocksDBException;
    }

    private static void forEachBlobFile(RocksDB rocks, BlobFileCheck check) throws RocksDBException {
        for (String name : liveBlobFiles(rocks)) {
            try {
                check.verify(Path.of(rocks.getName(), name));
            } catch (RocksDBException e) {
                // A compaction may have deleted the file.
                if (liveBlobFiles(rocks).contains(name)) {
                    throw e;
                }
            }
        }
    }

    private static void verifyFrame(Path file, int familyId) throws RocksDBException {
        try {
            if (!BlobFileFormat.isFrameIntact(file, familyId)) {
                throw failure(Status.Code.Corruption, "the header or the footer of " + file + " is corrupt");
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static void verifyRecords(Path file, LongConsumer throttle) throws RocksDBException {
        try {
            if (!BlobFileFormat.areRecordsIntact(file, throttle)) {
                throw failure(Status.Code.Corruption, "a record in " + file + " does not match its checksum");
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static RocksDBException unreadable(Path file, IOException cause) {
        if (cause instanceof FileNotFoundException && Files.isReadable(file)) {
            return cannotOpen(cause);
        }
        return Files.notExists(file)
                ? failure(Status.Code.Corruption, "a file of records is missing: " + file)
                : failure(Status.Code.IOError, file + ": " + cause.getMessage());
    }

    /**
     * Returns the error for a readable file that cannot be opened. This does not indicate corruption, because the
     * process may be out of file descriptors.
     */
    private static RocksDBException cannotOpen(Exception cause) {
        return failure(Status.Code.TryAgain, String.valueOf(cause.getMessage()));
    }

    private static RocksDBException failure(Status.Code code, String message) {
        return new RocksDBException(message, new Status(code, Status.SubCode.None, message));
    }

    private static List<String> liveBlobFiles(RocksDB rocks) throws RocksDBException {
        return rocks.getLiveFiles(false).files.stream()
                .filter(name -> name.endsWith(".blob"))
                .toList();
    }

    private static void verifyTables(RocksDB rocks, LongConsumer throttle) throws RocksDBException {
        // Only a reader that knows the filter policy finds the partitions of a filter.
        try (RocksTuning tuning = new RocksTuning(StoreOptions.DEFAULTS, false);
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
        } catch (RocksDBException e) {
            throw RocksFailures.cannotOpenReadableFile(e) ? cannotOpen(e) : e;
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
