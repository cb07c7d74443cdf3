/** State machine commands, their outcomes, and their encoding in the Raft log. */
@NullMarked
package io.cairn.store.command;

import org.jspecify.annotations.NullMarked;
