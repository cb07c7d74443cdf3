/**
 * Append-only files for the records of bulk appends. RocksDB would copy such records three times, compute their checksum in software and
 * try to compress them, so the store keeps only a {@link io.cairn.store.recordfile.RecordPointer} in the row of each chunk.
 *
 * <p>Where a chunk is stored is a local decision. Readers, checksums and hashes see the same rows on every peer.
 *
 * <p>Three rules keep the files and the database consistent across a crash:
 *
 * <ol>
 *   <li>A chunk is synced before a pointer to it is written, because RocksDB may flush that pointer at any time.
 *   <li>A file is deleted only after the database has been flushed without it.
 *   <li>A file never changes once it has been sealed, so snapshots and backups can link it like a table.
 * </ol>
 */
@NullMarked
package io.cairn.store.recordfile;

import org.jspecify.annotations.NullMarked;
