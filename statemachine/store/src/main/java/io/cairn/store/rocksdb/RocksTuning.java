package io.cairn.store.rocksdb;

import io.cairn.store.row.Family;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;

/** RocksDB options for one database. */
public final class RocksTuning implements AutoCloseable {
    /**
     * The number of RocksDB's background jobs. RocksDB normally runs one flush and one compaction at a time, which
     * leaves resources for the Raft log and for clients. RocksDB begins a second compaction only when writes would
     * otherwise stall, for example during a long rewrite of blob files.
     */
    private static final int BACKGROUND_JOBS = 3;

    /**
     * The maximum number of files that RocksDB keeps open. Ten million keys can take 700 tables, and logs add one blob
     * file per flush. The JVM raises its file descriptor limit to the hard limit, usually 4096 or more.
     */
    public static final int MAX_OPEN_FILES = 1024;

    /**
     * The base-2 logarithm of the number of shards in the table cache. Each shard has its own share of the open files.
     * With RocksDB's default of 64 shards, tables are reopened long before the limit is reached.
     */
    private static final int OPEN_FILES_SHARD_BITS = 2;

    /**
     * The size below which RocksDB starts no new MANIFEST. The next two constants limit its info log. Manifests are copied
     * into every checkpoint and RocksDB's info log files are rarely read, so both are kept small.
     */
    private static final long MAX_MANIFEST_BYTES = 4L << 20;

    private static final long MAX_INFO_LOG_BYTES = 1L << 20;
    private static final int INFO_LOGS_KEPT = 2;

    /**
     * The number of Bloom filter bits per key. It gives a false positive rate of about 1%, and each false positive
     * costs a needless block read.
     */
    private static final double BLOOM_BITS_PER_KEY = 10;

    /**
     * The families that get Bloom filters, because their lookups can miss. A chunk of records exists, but all tables overlap, so it is missing from most. The index is only scanned, and lookups in
     * the history are always for rows that exist.
     */
    private static final Set<Family> FILTERED =
            EnumSet.of(Family.USER_DATA, Family.LATEST, Family.META, Family.LEASE, Family.RECORDS, Family.EXPIRING);

    /**
     * The size of a memtable's Bloom filter, as a fraction of the memtable. The filter saves a search of the memtable
     * when a key is new. With 50,000 rows in a memtable of the default size, it has about 20 bits per row.
     */
    private static final double MEMTABLE_FILTER_SHARE = 0.004;

    /**
     * The size of the steps in which memtables grow and count against the quota. With RocksDB's default, a store with a
     * single key would use 3 MiB of the quota.
     */
    private static final long ARENA_BLOCK_BYTES = 8L << 10;

    /**
     * The maximum number of memtables per family. A checkpoint flushes even while another flush runs. With RocksDB's
     * default of two memtables, writes would stop until the running flush ends.
     */
    private static final int MEMTABLES = 3;

    /**
     * How long RocksDB waits before it rewrites a history table on the last level. History tables do not overlap, so
     * they move to the last level without being rewritten. There RocksDB would rewrite each table immediately, only to
     * clear its sequence numbers. Within this delay, most tables are compacted or deleted anyway.
     */
    private static final Duration LAST_LEVEL_REWRITE_DELAY = Duration.ofDays(1);

    /**
     * The minimum size of a chunk of records that goes to a blob file, which compactions do not rewrite. Smaller chunks
     * stay in the tables, where they are compressed together and read without a system call each.
     */
    private static final long BLOB_BYTES_MIN = 1 << 10;

    /**
     * The compression of blob files. It is part of the format, because {@link BlobFileFormat} treats a file with any
     * other compression as corrupt.
     */
    static final CompressionType BLOB_COMPRESSION = CompressionType.LZ4_COMPRESSION;

    /**
     * The maximum size of a blob file. Trimming frees a blob file once all its records are gone. A rewrite must copy the oldest file first, even if all its records are live, so a larger file could prevent a nearly full disk from being freed.
     */
    private static final long BLOB_FILE_BYTES = 16L << 20;

    /**
     * The number of level-0 tables of the records family at which writes slow down. These tables hold mostly
     * references. They accumulate, one per flush, during a rewrite of blob files, which can take several minutes.
     */
    private static final int RECORD_TABLES_BEFORE_STALL = 512;

    private final Cache cache;
    private final Filter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
    private final DBOptions database = withSmallManifest();
    private final Map<Family, ColumnFamilyOptions> families = new EnumMap<>(Family.class);

    /**
     * RocksDB lets a large MANIFEST grow to six times its compacted size, and this makes it twice. The option has no
     * setter in Java, and older versions lack it.
     */
    private static DBOptions withSmallManifest() {
        Properties options = new Properties();
        options.setProperty("max_manifest_space_amp_pct", "100");
        try (ConfigOptions parser = new ConfigOptions()) {
            return DBOptions.getDBOptionsFromProps(parser.setIgnoreUnknownOptions(true), options);
        }
    }

    public RocksTuning(StoreOptions options, boolean create) {
        cache = new LRUCache(options.blockCacheBytes());
        database.setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                // Database decides whether to flush before it closes.
                .setAvoidFlushDuringShutdown(true)
                .setDbWriteBufferSize(options.memtableBytes())
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setTableCacheNumshardbits(OPEN_FILES_SHARD_BITS)
                .setMaxManifestFileSize(MAX_MANIFEST_BYTES)
                .setMaxLogFileSize(MAX_INFO_LOG_BYTES)
                .setKeepLogFileNum(INFO_LOGS_KEPT)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setAvoidUnnecessaryBlockingIO(true);
        for (Family family : Family.values()) {
            families.put(family, tune(family, options));
        }
    }

    private ColumnFamilyOptions tune(Family family, StoreOptions options) {
        ColumnFamilyOptions tuned = (family == Family.HISTORY || family == Family.COMMIT_ORDER
                        ? appendOnly()
                        : new ColumnFamilyOptions())
                .setWriteBufferSize(options.memtableBytes())
                .setMaxWriteBufferNumber(MEMTABLES)
                .setArenaBlockSize(ARENA_BLOCK_BYTES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
        // Indexes and filters stay with their open tables, because scans would evict them from the block cache.
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setFormatVersion(RocksVersion.loaded().tableFormat());
        if (options.partitionsIndexes()) {
            table.setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true);
        }
        if (FILTERED.contains(family)) {
            table.setFilterPolicy(filter);
        }
        if (family == Family.LATEST) {
            tuned.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE);
        }
        if (family.holdsRecords()) {
            tuned.setLevel0SlowdownWritesTrigger(RECORD_TABLES_BEFORE_STALL)
                    .setLevel0StopWritesTrigger(2 * RECORD_TABLES_BEFORE_STALL)
                    .setEnableBlobFiles(true)
                    .setMinBlobSize(BLOB_BYTES_MIN)
                    .setBlobFileSize(BLOB_FILE_BYTES)
                    .setBlobCompressionType(BLOB_COMPRESSION);
        }
        return tuned.setTableFormatConfig(table);
    }

    /**
     * Returns the options of a family whose keys ascend. The rewrite delay is set by name, because the option has no setter in
     * Java and older versions of RocksDB lack it.
     */
    private static ColumnFamilyOptions appendOnly() {
        Properties named = new Properties();
        named.setProperty("bottommost_file_compaction_delay", String.valueOf(LAST_LEVEL_REWRITE_DELAY.toSeconds()));
        try (ConfigOptions parser = new ConfigOptions().setIgnoreUnknownOptions(true)) {
            return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(parser, named));
        }
    }

    public DBOptions database() {
        return database;
    }

    public ColumnFamilyOptions of(Family family) {
        return Objects.requireNonNull(families.get(family));
    }

    @Override
    public void close() {
        families.values().forEach(ColumnFamilyOptions::close);
        database.close();
        filter.close();
        cache.close();
    }
}
