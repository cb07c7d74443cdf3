/**
 * Reads and writes rows in RocksDB. {@code Rows} reads a snapshot, {@code Overlay} holds the changes of one entry, and
 * {@code Writer} stores them.
 *
 * <h2>Hints for scans</h2>
 *
 * <p>Take a queue of a million keys, from which a consumer reads the first and deletes it. etcd's API reports how many keys the whole
 * range has, and RocksDB leaves a tombstone for each deleted key. So every read would step over all earlier tombstones, and then
 * count the rest of the queue. {@code ScanHints} avoid both:
 *
 * <ul>
 *   <li>{@code Gaps} are the ranges that hold only tombstones, which a scan skips. {@code DeletedRuns} notes them while the keys are
 *       deleted, and {@code GapSearch} finds the others.
 *   <li>{@code Counts} are the numbers of keys in parts of the queue. {@code RangeCounter} adds them up and scans only what they do not
 *       cover; {@code CountAhead} fills them before a client asks, and {@code PastCounts} keeps those of earlier revisions.
 * </ul>
 *
 * <p>Both are lists of {@code Spans}. Each snapshot has its hints in a {@code ScanHintsCache}, and the next snapshot inherits them,
 * corrected by the {@code RowChanges} of its entry. Hints are never stored, and may differ between peers.
 */
@NullMarked
package io.cairn.store.engine;

import org.jspecify.annotations.NullMarked;
