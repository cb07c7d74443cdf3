/** The time in the log: what the voters' clocks agree on, and entries for timers that are due. */
@NullMarked
package io.cairn.consensus.time;

import org.jspecify.annotations.NullMarked;
