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
 * <h2>An idle peer polls less often</h2>
 *
 * <p>A peer is idle when it has been healthy for 10 s without a new entry ({@code IdleDetector}). Most periodic tasks
 * then run up to ten times less often. For example, the quota is measured every 2 s instead of every 200 ms, and the
 * other peers' clocks are sampled every 20 s. The tasks resume their usual periods within 250 ms of a new entry, a lost
 * leader or a missed heartbeat.
 *
 * <p>Heartbeats, the election timer, lease expiry and the test write to the disk never slow down. While more than 4 GiB
 * are free, disk space is checked once per second, whether or not the peer is idle.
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
