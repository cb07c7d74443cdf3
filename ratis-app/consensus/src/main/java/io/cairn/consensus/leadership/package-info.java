/**
 * Decides when a leader transfers leadership or steps down. Start with
 * {@link io.cairn.consensus.leadership.LeaderWatchdog}, which implements the rule. The other classes measure the delays
 * that it compares. {@code docs/internals/decisions.md} explains the rule with examples.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A leader without a majority stays leader. Guarded by {@code LeaderWatchdog}. Tested by
 *       {@code LeaderWatchdogTest} and {@code PartitionIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.leadership;

import org.jspecify.annotations.NullMarked;
