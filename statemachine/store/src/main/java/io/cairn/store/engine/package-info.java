/**
 * Reads and writes rows in RocksDB, without knowing what they mean. Start with {@code Rows}, which reads a
 * {@code ReadSnapshot}, and {@code RowBatch}, which writes.
 *
 * <h2>Scan hints</h2>
 *
 * <p>Consider a queue of a million keys, from which a consumer repeatedly reads and deletes the first key. RocksDB
 * leaves a tombstone for each deleted key until a compaction drops it, and etcd's API reports how many keys the whole
 * range has. Every read would therefore step over all earlier tombstones, and then count the rest of the queue.
 * {@code ScanHints} avoid both costs with two lists of {@code Spans}: {@code Gaps} and {@code Counts}.
 *
 * <p>Each RocksDB snapshot has its hints in a {@code ScanHintsCache}. The next snapshot inherits them, corrected by the
 * {@code RowChanges} of its entry. The hints take at most 512 KiB of heap for the counts and for each column family's
 * gaps. They are never stored, so they need no format, do not slow down startup, and may differ between peers.
 *
 * <h2>Scans skip runs of deleted keys</h2>
 *
 * <p>A gap is a range that contains only tombstones. After 64 skipped rows, a scan seeks to the end of the gap. If that
 * end is unknown, {@code GapSearch} steps there once and records it. The apply thread splits gaps at new rows, and
 * records the gaps that deletes in key order leave ({@code DeletedRuns}).
 *
 * <p>After a restart, or after deletes in random order, the first scan still steps over the tombstones. Runs of fewer
 * than 64 tombstones are not recorded, so a range with few live keys among many deleted ones is slower than a fresh
 * range.
 *
 * <h2>Flushes are verified</h2>
 *
 * <p>Unlike 11.14, RocksDB 11.8.1, which an embedding application may bring, can return from a flush, a checkpoint or a close while a memtable is still unwritten, if an earlier
 * flush is running (see {@code findings/rocksdb-flush-returns-early.sh}). {@code Database} therefore flushes again
 * until no immutable memtable is left or, under continuous writes, until a later entry has reached the tables. In
 * addition, the last index is read back from each checkpoint. For example, if a snapshot must include entry 100 and its
 * checkpoint ends at 99, the snapshot fails and the Raft log is not purged.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 * <li>A snapshot waits forever for RocksDB to flush. Guarded by {@code Database}. Tested by {@code FlushTest}.
 *   <li>The Raft log is purged beyond what a checkpoint holds. Guarded by {@code Database} and {@code Snapshotter}.
 *       Tested by {@code FlushTest} and {@code SnapshotterTest}.
 *   <li>A snapshot replaces the database while clients read it. Guarded by {@code ReadSnapshot}. Tested by
 *       {@code LifecycleTest}.
 * </ul>
 */
@NullMarked
package io.cairn.store.engine;

import org.jspecify.annotations.NullMarked;
