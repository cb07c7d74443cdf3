/**
 * The cluster's own replicated state, such as members, invitations, alarms, checks and the last batch of each peer.
 * Start with {@link io.cairn.store.cluster.ClusterState} for reads and {@code MemberCommand} for changes.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A batch is executed twice. Guarded by {@code DedupTable}, {@code ProposerIdentity} and {@code DataDirectory}.
 *       Tested by {@code BatchRulesTest}, {@code ApplierTest}, {@code DataDirectoryTest} and {@code ProposerTest}.
 * </ul>
 */
@NullMarked
package io.cairn.store.cluster;

import org.jspecify.annotations.NullMarked;
