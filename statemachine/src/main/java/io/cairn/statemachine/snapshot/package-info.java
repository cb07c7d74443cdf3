/** Verified copies of the store at a log index, created concurrently with apply. */
@NullMarked
package io.cairn.statemachine.snapshot;

import org.jspecify.annotations.NullMarked;
