/**
 * The faults, and how they are injected.
 *
 * <h2>Lasting faults</h2>
 *
 * <p>After the diagnosis of a lasting fault, a simulated operator requests up to four membership changes or leadership
 * transfers. The cluster may reject them, but the run fails if it accepts one that makes it unavailable.
 *
 * <p>Three more faults have a fixed course. {@code lasting-term-write} kills the leader while two followers fail once
 * to write their next term. {@code lasting-idle-change} removes a follower of an idle cluster just after another
 * follower's disk hangs. {@code lasting-spare} requires a spare to replace a voter that is dead or hung.
 *
 * <h2>Disaster recovery</h2>
 *
 * <p>{@code --faults disaster} takes backups under load, destroys all peers, and restores the cluster while the clients
 * keep sending requests. The source is the newest backup, an older one, the same one again, a snapshot file, or a
 * surviving data directory. The test also checks these properties:
 *
 * <ul>
 *   <li>Every peer starts with exactly the keys of the backup's revision, and logs and timers continue from the backup.
 *   <li>Every new revision is higher than any that clients saw before, and a watch at an earlier revision is cancelled
 *       as compacted.
 *   <li>A member that was restored from a different backup exits with code 2.
 * </ul>
 *
 * <p>The test does not compare the restored users and leases with the originals. It also does not cover the recovery of
 * uncommitted entries from a surviving data directory.
 */
@NullMarked
package io.cairn.chaos.fault;

import org.jspecify.annotations.NullMarked;
