/**
 * Loads, tunes and verifies RocksDB, and manages the directories of its databases. Start with {@code RocksTuning} for
 * the options and {@code Generations} for the directories.
 *
 * <h2>Large chunks of records go to blob files</h2>
 *
 * <p>Records never change, but they are sorted by log, so every flush overlaps every table. Without blob files,
 * compactions would write each record about ten times. Chunks of 1 KiB or more therefore go to RocksDB's blob files.
 * Compactions then move only the references. Such a record is written twice, once to the Raft log and once to the
 * store. Smaller chunks, such as single short events, stay in the tables and are rewritten by compactions.
 * Files of Cairn's own would save CPU time for incompressible records, but would need their own garbage collection.
 *
 * <p>A blob file is deleted when all its records are trimmed. Files that mix live and trimmed records are rewritten
 * once most of their data is garbage. Large numbers of small files are merged too
 * ({@code BlobFiles}). RocksDB does not verify blob files (see
 * {@code findings/rocksdb-verify-checksum-skips-blob-files.sh}), so {@code TableScrub} reads every record in them, and
 * the header and footer of each file.
 *
 * <p>RocksDB frees a mixed file only by copying all older files too. The records of logs that get trimmed therefore have
 * their own column family, and so their own files.
 *
 * <p>Storing the records in commit order would need no references. However, each trim would put tombstones into old
 * tables, and so cause the records of all other logs to be rewritten.
 *
 * <h2>A put usually writes its value twice on each peer</h2>
 *
 * <p>The value goes once into the Raft log, and once into a table of the history. RocksDB would rewrite each table of
 * the history once more on its last level, only to clear its internal sequence numbers. {@code RocksTuning} postpones
 * that rewrite for a day.
 *
 * <p>RocksDB never merges tables that do not overlap, so every family whose keys ascend keeps one table per flush. If
 * these tables are small, {@code SmallTables} merges them, which writes their rows again.
 *
 * <h2>Indexes and filters stay outside the block cache</h2>
 *
 * <p>In the block cache, scans would evict the indexes and Bloom filters of tables, and lookups of single keys would
 * have to read them again. They therefore stay in memory while their table is open, which allows a smaller block cache.
 * Only tables whose lookups can miss have a filter.
 *
 * <p>This memory grows with the store, by about 1% of the size of the files, up to 1,024 open tables. A peer with less
 * than 1 GiB of memory writes partitioned indexes and filters instead, which do go through the cache.
 *
 * <h2>Other tuning</h2>
 *
 * <p>There are three memtables, because a bulk load stalls writes with two. Read-triggered compaction is off, because
 * it reacts to deleted keys but not to overwritten keys.
 *
 * <h2>An embedded peer runs on the application's RocksDB</h2>
 *
 * <p>RocksDB's native code binds to class names, so it cannot be shaded, and Kafka Streams and Flink each need their
 * own version. A private class loader would load two copies of the native code into one process, and would split the
 * store's classes between two loaders. Cairn therefore uses the version that it finds, from 7.9 on.
 *
 * <p>Snapshots consist of RocksDB's files, so peers write table format 6 instead of RocksDB's default. RocksDB 8.6 and
 * later can read that format. Only peers with an older version write format 5, which has weaker checksums. RocksDB
 * reports an unknown format as corruption, which would make a peer discard its store, so {@code RocksVersion} first
 * reads the format of each table.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>Corruption in a blob file goes unnoticed. Guarded by {@code TableScrub}. Tested by {@code BlobFilesTest}.
 *   <li>Snapshots copy a corrupt MANIFEST until none of them opens. Guarded by {@code RocksManifest}. Tested by
 *       {@code RocksManifestTest} and {@code CorruptStoreIT}.
 *   <li>An open store has lost a file, so that all snapshots fail and the Raft log fills up. Guarded by
 *       {@code LiveFiles}. Tested by {@code LiveFilesTest} and {@code CorruptStoreIT}.
 * </ul>
 */
@NullMarked
package io.cairn.store.rocksdb;

import org.jspecify.annotations.NullMarked;
