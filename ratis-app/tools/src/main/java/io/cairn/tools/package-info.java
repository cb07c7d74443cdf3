/**
 * Backup, restore, recovery, undo and migration as a library for Java applications. The command line only parses
 * options and prints results. Start with {@code docs/guides/tools.md}, or with the subpackage for your task. The tools
 * report progress to a {@link io.cairn.tools.ToolListener} and fail with a {@link io.cairn.tools.ToolException}.
 */
@NullMarked
package io.cairn.tools;

import org.jspecify.annotations.NullMarked;
