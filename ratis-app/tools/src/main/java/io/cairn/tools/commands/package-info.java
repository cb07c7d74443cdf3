/** Reads the commands in a Raft log, for an operator. */
@NullMarked
package io.cairn.tools.commands;

import org.jspecify.annotations.NullMarked;
