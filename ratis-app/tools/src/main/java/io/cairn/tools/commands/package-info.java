/**
 * Reads and decodes the commands in a Raft log, so that an operator can inspect them. Start with
 * {@link io.cairn.tools.commands.CommandLog}.
 */
@NullMarked
package io.cairn.tools.commands;

import org.jspecify.annotations.NullMarked;
