/** The time of Raft log entries: the time that the voters' clocks agree on, and the entries that fire due timers. */
@NullMarked
package io.cairn.consensus.time;

import org.jspecify.annotations.NullMarked;
