package io.cairn.store.rocksdb;

import io.cairn.store.row.Family;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of an open database's tables, one table at a time. RocksDB's own verification cannot be paced, and
 * trusts the indexes and filters that it has in memory.
 */
public final class TableScrub {
    private TableScrub() {}

    public static void run(RocksDB rocks, LongConsumer throttle) throws RocksDBException {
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
