/** Replicated timers, for the state machine and for the expiry of a log's records. */
@NullMarked
package io.cairn.store.timer;

import org.jspecify.annotations.NullMarked;
