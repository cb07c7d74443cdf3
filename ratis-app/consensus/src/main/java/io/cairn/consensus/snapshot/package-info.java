/**
 * Snapshots, which bound the size of the Raft log. {@code SnapshotSchedule} decides when to take a snapshot and how far
 * to purge; {@code Snapshotter} does it. {@code SnapshotService} sends snapshots to peers, {@code SnapshotFetcher}
 * receives them.
 */
@NullMarked
package io.cairn.consensus.snapshot;

import org.jspecify.annotations.NullMarked;
