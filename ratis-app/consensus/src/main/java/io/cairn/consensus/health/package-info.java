/**
 * Measures the health of this peer and, on the leader, of all members. Start with
 * {@link io.cairn.consensus.health.ClusterHealth}, the view from which all decisions and status reports are derived.
 * {@code HealthMonitor} builds it, and {@code FreshEntryCheck} tests it before a change that depends on it.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>In an idle cluster, a member with a hung disk counts toward a majority. Guarded by {@code FreshEntryCheck}.
 *       Tested by {@code TranscriptTest} and {@code ControlSimulationTest}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.health;

import org.jspecify.annotations.NullMarked;
