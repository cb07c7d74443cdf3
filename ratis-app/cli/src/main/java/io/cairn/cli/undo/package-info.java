/**
 * The commands that compare two states of the keys and revert changes. Start with {@code DiffCommand}.
 * {@code io.cairn.tools.undo} does the work.
 */
@NullMarked
package io.cairn.cli.undo;

import org.jspecify.annotations.NullMarked;
