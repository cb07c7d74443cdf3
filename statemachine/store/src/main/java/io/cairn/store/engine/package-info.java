/**
 * Reads and writes rows in RocksDB. {@code Rows} reads a snapshot, {@code Overlay} holds the changes of one entry, and
 * {@code BatchWriter} stores them.
 *
 * <h2>Hints for scans</h2>
 *
 * <p>Consider a queue of a million keys, from which a consumer repeatedly reads and deletes the first key. etcd's API
 * reports how many keys the whole range has, and RocksDB leaves a tombstone for each deleted key. So every read would
 * step over all earlier tombstones, and then count the rest of the queue. {@code ScanHints} avoid both costs:
 *
 * <ul>
 *   <li>{@code Gaps} are the ranges that hold only tombstones, which a scan skips. {@code DeletedRuns} records gaps
 *       while keys are being deleted, and {@code GapSearch} finds the remaining gaps.
 *   <li>{@code Counts} are the numbers of keys in parts of the queue. {@code RangeCounter} adds them up and scans
 *       only what they do not cover. {@code KeyPrecounter} computes counts before a client asks, and {@code HistoricalCounts}
 *       keeps the counts of earlier revisions.
 * </ul>
 *
 * <p>Both are lists of {@code Spans}. Each snapshot has its hints in a {@code ScanHintsCache}, and the next snapshot inherits them,
 * corrected by the {@code RowChanges} of its entry. Hints are never stored, and may differ between peers.
 */
@NullMarked
package io.cairn.store.engine;

import org.jspecify.annotations.NullMarked;
