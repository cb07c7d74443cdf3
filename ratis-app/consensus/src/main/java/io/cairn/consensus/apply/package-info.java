/**
 * Applies committed entries of the Raft log to the store, in order and on one thread. Start with
 * {@link io.cairn.consensus.apply.Applier}.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A read waits for an entry that changes nothing. Guarded by {@code Applier}. Tested by {@code ReadIndexTest} and
 *       {@code ReadBarrierIT}.
 *   <li>A snapshot's last included index is ahead of its data. Guarded by {@code Applier} and {@code Snapshotter}.
 *       Tested by {@code ApplierTest} and {@code SnapshotterTest}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.apply;

import org.jspecify.annotations.NullMarked;
