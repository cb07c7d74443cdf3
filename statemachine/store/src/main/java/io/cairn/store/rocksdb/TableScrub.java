package io.cairn.store.rocksdb;

import io.cairn.store.row.Family;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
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
     * @param records the families that have blob files
     */
    public static void run(RocksDB rocks, List<ColumnFamilyHandle> records, LongConsumer throttle)
            throws RocksDBException {
        verifyTables(rocks, table -> true, true, throttle);
        verifyBlobFiles(rocks, records, file -> true, throttle);
    }

    /**
     * Verifies that no table is missing, and that the blob files belong to their family. {@link #verifyFile} cannot
     * check either.
     */
    public static void verifyStructure(RocksDB rocks, List<ColumnFamilyHandle> records) throws RocksDBException {
        for (LiveFileMetaData table : rocks.getLiveFilesMetaData()) {
            if (path(table).toFile().length() != table.size()) {
                throw failure(Status.Code.Corruption, path(table) + " is missing or has the wrong size");
            }
        }
        verifyBlobFiles(rocks, records, file -> false, bytes -> {});
    }

    /** Verifies the table or the blob file of this name, if the database has it. */
    public static void verifyNamed(RocksDB rocks, List<ColumnFamilyHandle> records, String name)
            throws RocksDBException {
        verifyTables(rocks, table -> path(table).endsWith(name), true, bytes -> {});
        for (ColumnFamilyHandle family : records) {
            verifyBlobFiles(rocks, family, file -> file.name().equals(name), file -> true, bytes -> {});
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

    /**
     * Verifies the header and the footer of every blob file.
     *
     * @param inFull selects the files whose records are verified too
     */
    public static void verifyBlobFiles(
            RocksDB rocks, List<ColumnFamilyHandle> records, Predicate<BlobFile> inFull, LongConsumer throttle)
            throws RocksDBException {
        for (ColumnFamilyHandle family : records) {
            verifyBlobFiles(rocks, family, file -> true, inFull, throttle);
        }
    }

    private static void verifyBlobFiles(
            RocksDB rocks,
            ColumnFamilyHandle family,
            Predicate<BlobFile> selected,
            Predicate<BlobFile> inFull,
            LongConsumer throttle)
            throws RocksDBException {
        Map<Path, RocksDBException> failures = new LinkedHashMap<>();
        for (BlobFile blobs :
                BlobFile.list(rocks, family).stream().filter(selected).toList()) {
            Path file = Path.of(rocks.getName(), blobs.name());
            try {
                verifyFrame(file, family.getID());
                throttle.accept(BlobFileFormat.FRAME_BYTES);
                if (inFull.test(blobs)) {
                    verifyRecords(file, throttle);
                }
            } catch (RocksDBException e) {
                failures.put(file, e);
            }
        }
        throwIfLive(rocks, failures);
    }

    /** Ignores the files that a compaction has deleted. It has verified the data that it kept. */
    private static void throwIfLive(RocksDB rocks, Map<Path, RocksDBException> failures) throws RocksDBException {
        for (String name : failures.isEmpty() ? List.<String>of() : rocks.getLiveFiles(false).files) {
            RocksDBException failure = failures.get(Path.of(rocks.getName(), name));
            if (failure != null) {
                throw failure;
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

    /** @param bypassesCache whether to read from the disk even if the operating system has cached a table */
    public static void verifyTables(
            RocksDB rocks, Predicate<LiveFileMetaData> selected, boolean bypassesCache, LongConsumer throttle)
            throws RocksDBException {
        Map<Path, RocksDBException> failures = new LinkedHashMap<>();
        // Only a reader that knows the filter policy finds the partitions of a filter.
        try (RocksTuning tuning = new RocksTuning(StoreOptions.DEFAULTS, false);
                Options direct =
                        new Options(tuning.database(), tuning.of(Family.LATEST)).setUseDirectReads(bypassesCache);
                Options buffered = new Options(tuning.database(), tuning.of(Family.LATEST))) {
            for (LiveFileMetaData table :
                    rocks.getLiveFilesMetaData().stream().filter(selected).toList()) {
                try {
                    verify(path(table), direct, buffered);
                } catch (RocksDBException e) {
                    failures.put(path(table), e);
                }
                throttle.accept(bypassesCache ? table.size() : 0);
            }
        }
        throwIfLive(rocks, failures);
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

    private static Path path(LiveFileMetaData table) {
        return Path.of(table.path(), table.fileName());
    }
}
