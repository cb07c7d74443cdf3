/** Backup, restore, recovery, undo and migration for Java programs. The command line only parses and prints. */
@NullMarked
package io.cairn.tools;

import org.jspecify.annotations.NullMarked;
