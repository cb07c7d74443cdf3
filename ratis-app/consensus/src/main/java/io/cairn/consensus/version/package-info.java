/**
 * Manages the cluster version. Start with {@code VersionGate}, which keeps commands that need a higher version out of
 * the Raft log. {@code UpgradeFinalizer} raises the version once all members support it.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A newer command stops a peer that is not upgraded yet. Guarded by {@code VersionGate}, {@code UpgradePlanner}
 *       and {@code JoinService}. Tested by {@code VersionGateTest}, {@code UpgradePlannerTest} and
 *       {@code JoinServiceTest}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.version;

import org.jspecify.annotations.NullMarked;
