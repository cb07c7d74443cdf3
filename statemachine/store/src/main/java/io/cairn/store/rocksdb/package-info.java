/**
 * Loads, tunes and verifies RocksDB, and manages the directories of its databases. Start with {@code RocksTuning} for
 * the options and {@code Generations} for the directories.
 *
 * <h2>Large chunks of records go to blob files</h2>
 *
 * <p>Records never change, but they are sorted by log, so every flush overlaps every table. In a measurement without
 * blob files, compactions wrote each record about ten times. Chunks of 1 KiB or more therefore go to RocksDB's blob
 * files. Compactions then move only the references. Such a record is written twice,
 * once to the Raft log and once to the store. Smaller chunks, such as single short events, stay in the tables and are
 * rewritten by compactions.
 *
 * <p>A blob file is deleted when all its records are trimmed. Files that mix live and trimmed records are rewritten
 * once most of their data is garbage. The small files that a low write rate leaves are rewritten too
 * ({@code BlobFiles}). RocksDB does not verify blob files (see
 * {@code findings/rocksdb-verify-checksum-skips-blob-files.sh}), so {@code TableScrub} reads every record in them, and
 * the header and footer of each file.
 *
 * <p>RocksDB frees a mixed file only by copying all older files too. The records of logs that get trimmed therefore have
 * their own column family, and so their own files.
 *
 * <p>An alternative design would store the records in a column family in commit order, and would need no references.
 * However, each trim would put tombstones into its old tables, and so cause the records of all other logs to be
 * rewritten.
 *
 * <h2>A put writes its value twice on each peer</h2>
 *
 * <p>The value goes once into the Raft log, and once into a table of the history. RocksDB would rewrite each table of
 * the history once more on its last level, only to clear its internal sequence numbers. {@code RocksTuning} postpones
 * that rewrite for a day.
 *
 * <h2>Indexes and filters stay outside the block cache</h2>
 *
 * <p>When the indexes and Bloom filters of tables were in the block cache, scans evicted them, and lookups of single
 * keys had to read them again. Indexes and filters therefore stay in memory while their table is open, and only tables
 * whose lookups can miss have a filter. With 4 million keys, a block cache of 32 MB was then as fast as one of 64 MB,
 * and a peer needed 40 MB less memory.
 *
 * <p>This memory grows with the store, by about 1% of the size of the files, up to 1,024 open tables. A peer with less
 * than 1 GiB of memory writes partitioned indexes and filters instead, which do go through the cache.
 *
 * <h2>Other tuning results</h2>
 *
 * <p>While 800,000 keys were loaded, RocksDB stalled writes five times with two memtables, and never with three.
 * Memtables of 8 and 16 MB and partitioned indexes brought no measurable gain in speed. Read-triggered compaction did
 * not help either, because it reacts to deleted keys but not to overwritten keys.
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
