/**
 * Reads the record files of Cairn 1.1, and converts them when a store is opened. Later versions write no such files.
 *
 * <p>Cairn 1.1 appended large, incompressible chunks of log records to {@code .records} files, and stored only a
 * {@code RecordPointer} in the row of each chunk. Readers, checksums, hashes and exports see the chunks and not the
 * pointers, so each peer converts its files independently of the others.
 *
 * <p>{@code RecordFileConversion} replaces each pointer with its chunk. A file remains if the disk has too little free
 * space for its chunks, or if one of its live chunks is corrupt. {@link io.cairn.store.recordfile.RecordFiles} reads,
 * verifies and links the remaining files until a later startup converts or deletes them.
 */
@NullMarked
package io.cairn.store.recordfile;

import org.jspecify.annotations.NullMarked;
