/**
 * Replicated timers, which serve the state machine and the expiry of records. Start with {@code Timers}.
 *
 * <h2>A timer carries no command</h2>
 *
 * <p>If a timer carried a command, any client that may submit commands could forge it. A timer therefore calls a
 * separate method, {@code onTimer}, which receives only the timer's ID. The state machine keeps any further data in its
 * own keys.
 */
@NullMarked
package io.cairn.store.timer;

import org.jspecify.annotations.NullMarked;
