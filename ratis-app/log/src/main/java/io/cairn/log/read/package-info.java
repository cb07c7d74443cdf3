/** Linearizable reads without trusting the clock and without an entry in the log. */
@NullMarked
package io.cairn.log.read;

import org.jspecify.annotations.NullMarked;
