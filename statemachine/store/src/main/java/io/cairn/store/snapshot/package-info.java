/** Verified copies of the store at an index of the Raft log, created while entries are being applied. */
@NullMarked
package io.cairn.store.snapshot;

import org.jspecify.annotations.NullMarked;
