/** Runs the commands and timers of the application's state machine in a transaction. */
@NullMarked
package io.cairn.store.machine;

import org.jspecify.annotations.NullMarked;
