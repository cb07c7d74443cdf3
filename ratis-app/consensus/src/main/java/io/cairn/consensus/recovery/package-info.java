/**
 * Brings a data directory back to a consistent state before Ratis reads it: checks the Raft log, repairs the store, and
 * installs snapshots. {@code docs/internals/recovery.md} describes the whole sequence.
 */
@NullMarked
package io.cairn.consensus.recovery;

import org.jspecify.annotations.NullMarked;
