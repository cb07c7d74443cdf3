/**
 * Makes a data directory a member of a cluster. The peer either bootstraps a new cluster with the other initial
 * members, or joins an existing cluster as a new member or as the replacement of a member that has lost its data. Start
 * with {@link io.cairn.consensus.bootstrap.Bootstrap}.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A cluster has grown from a single peer, whose flags still list only itself. That peer loses its disk and
 *       bootstraps a second, empty cluster. Guarded by {@code MemberWatch} and {@code ExistingClusterDetector}. Tested
 *       by {@code GrownClusterIT}.
 *   <li>A crash during bootstrap leaves no cluster, or two. Guarded by {@code Bootstrap} and {@code InitialCluster}.
 *       Tested by {@code InitialClusterTest}, {@code WipedPeerIT} and {@code CrashPointIT}.
 *   <li>A new peer votes too early, or blocks the cluster when it crashes. Guarded by {@code Bootstrap} and
 *       {@code Joiner}. Tested by {@code WipedPeerIT} and {@code CrashPointIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.bootstrap;

import org.jspecify.annotations.NullMarked;
