/**
 * Verifies backups, and creates the data directories of a new cluster. Start with
 * {@link io.cairn.tools.restore.Restorer} for a restore from a backup, and {@link io.cairn.tools.restore.Recovery} for
 * a recovery from the surviving data directories of an old cluster.
 *
 * <h2>A restore to a revision stops inside an entry</h2>
 *
 * <p>One entry contains many commands. Applying the whole entry and then reverting the surplus keys would leave the
 * appends, leases and timers of the later commands behind. The store therefore stops after the command that created the
 * revision. Such a state can only seed a new cluster, whose Raft log begins after that entry.
 *
 * <h2>A restore never drops the end of the archive automatically</h2>
 *
 * <p>Nothing can be replayed after a missing or corrupt file. If the restore stopped there with a warning, a script
 * could start a cluster that has lost hours of writes. The restore fails instead, and prints the {@code --at} option
 * with which the operator can accept the loss.
 *
 * <h2>Recovery keeps every entry that it can read</h2>
 *
 * <p>When the majority is lost, it is unknown which of the last entries were committed. {@code cairn recover} applies
 * every entry in the most advanced data directory. Completing a write whose client got no response is better than
 * losing an acknowledged write.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>The Helm chart restores twice, or bootstraps an empty cluster after a failed restore. Guarded by
 *       {@code bootstrap.yaml} and {@code cairn-pod}. Tested by {@code scripts/dev/test/kubernetes.sh}.
 * </ul>
 */
@NullMarked
package io.cairn.tools.restore;

import org.jspecify.annotations.NullMarked;
