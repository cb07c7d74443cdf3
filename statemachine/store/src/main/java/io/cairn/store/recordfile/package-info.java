/**
 * Append-only files for the records of bulk appends. Start with {@link io.cairn.store.recordfile.RecordFiles}.
 *
 * <h2>Bulk appends bypass RocksDB</h2>
 *
 * <p>On the way into a blob file, RocksDB copies a chunk three times, tries to compress it, and computes its CRC-32C in
 * software (see {@code findings/rocksdb-java-computes-crc32c-in-software.sh}). A snapshot then reads the file again for
 * its own checksum. Together, these steps took about a quarter of the peers' CPU time under bulk appends. A prototype
 * of the record files improved the CPU efficiency of 16 KiB appends by a factor of 1.33 (measured in four pairs of 2 s
 * runs).
 *
 * <p>If an entry has at least 128 KiB of incompressible chunks, the store therefore appends them to a record file,
 * syncs the file, and writes only a {@code RecordPointer} into the row of each chunk. For example, a batch of 64
 * encrypted records of 16 KiB goes to a record file. A batch of JSON documents stays in RocksDB, which compresses it.
 *
 * <p>The cost is one more fsync on the apply thread for each such entry. Syncing later would need a callback before
 * each flush of RocksDB.
 *
 * <p>Each peer decides locally where it stores a chunk. Readers, checksums, hashes and exports see the chunks and not
 * the pointers. Record files are written only from cluster version 7 on, because Cairn 1.0.0 cannot read them.
 *
 * <h2>Crash consistency</h2>
 *
 * <p>Three rules keep the files and the database consistent across a crash:
 *
 * <ol>
 *   <li>A chunk is synced before a pointer to it is written, because RocksDB may flush that pointer at any time.
 *   <li>A file is deleted only after the database has been flushed without references to it.
 *   <li>A file never changes once it is sealed. A snapshot seals the newest file and hard-links all record files, just
 *       like tables. Their checksums are already known.
 * </ol>
 *
 * <h2>Reclaiming space</h2>
 *
 * <p>Each time that about 32 MiB have been trimmed, the files without live records are deleted, except for the newest
 * file. When more than half of the logs' space is garbage, the live chunks of sparse files are copied to RocksDB, and
 * those files are deleted too ({@code RecordFileCollector}). A long read, such as a corruption check, retains only the
 * files that existed when it began.
 */
@NullMarked
package io.cairn.store.recordfile;

import org.jspecify.annotations.NullMarked;
