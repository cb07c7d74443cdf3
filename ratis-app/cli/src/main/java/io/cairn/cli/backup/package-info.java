/**
 * The commands for backups, restores, imports and recovery. They parse options and print results, and
 * {@code io.cairn.tools} does the work. Start with {@code BackupCommand}.
 */
@NullMarked
package io.cairn.cli.backup;

import org.jspecify.annotations.NullMarked;
