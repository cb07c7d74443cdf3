/** Linearizable reads without trusting the clock and without an entry in the Raft log. */
@NullMarked
package io.cairn.consensus.read;

import org.jspecify.annotations.NullMarked;
