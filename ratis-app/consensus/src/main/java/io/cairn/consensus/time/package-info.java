/**
 * The timestamps of Raft log entries. Start with {@link io.cairn.consensus.time.ClusterClock}, which computes the time
 * that a majority of the voters' clocks has reached. {@code Ticker} proposes an entry when a timer is due and no other
 * entry would fire it.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A peer's clock that is a year ahead fires timers early, and then stalls the cluster's time for a year. Guarded
 *       by {@code ClusterClock}. Tested by {@code ClusterClockTest} and {@code WrongClockIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.time;

import org.jspecify.annotations.NullMarked;
