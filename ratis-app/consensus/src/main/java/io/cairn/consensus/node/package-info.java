/**
 * Assembles the components of the consensus module into one peer. Start with {@link io.cairn.consensus.node.RaftNode},
 * and read {@code StartupSequence} for the order of the startup phases.
 *
 * <h2>Writes wait while the Raft log is full</h2>
 *
 * <p>If writes outpace snapshots, the Raft log reaches its size limit. A snapshot is then usually about to free space,
 * so {@code WriteAdmission} lets writes wait in a bounded queue. They fail after 7 s if the Raft log is still full.
 * Such writes were never sent, so they certainly had no effect. The cost is that clients notice a real outage only
 * after those 7 s.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A peer that lags accepts writes that it cannot complete in time. Guarded by {@code WriteAdmission} and
 *       {@code ReplicaLag}. Tested by {@code WriteAdmissionTest} and {@code LaggingPeerIT}.
 *   <li>The Raft log exceeds its limit. Guarded by {@code WriteAdmission} and {@code SnapshotSchedule}. Tested by
 *       {@code HeldProposalsTest}, {@code SnapshotterTest}, {@code FullRaftLogIT} and {@code PurgeBoundIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.node;

import org.jspecify.annotations.NullMarked;
