/**
 * The commands that the store executes, their outcomes, and their encoding in the Raft log. Start with
 * {@link io.cairn.store.command.Command}. A {@code Batch} contains the commands of one peer, and an {@code Entry}
 * contains batches.
 */
@NullMarked
package io.cairn.store.command;

import org.jspecify.annotations.NullMarked;
