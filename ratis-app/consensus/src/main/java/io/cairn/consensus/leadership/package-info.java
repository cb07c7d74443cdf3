/**
 * Decides when a leader gives up leadership. {@link io.cairn.consensus.leadership.LeaderWatchdog} holds the rule, and the
 * other classes measure what it compares.
 */
@NullMarked
package io.cairn.consensus.leadership;

import org.jspecify.annotations.NullMarked;
