/** Verified copies of the store at a log index, created concurrently with apply. */
@NullMarked
package io.cairn.store.snapshot;

import org.jspecify.annotations.NullMarked;
