/**
 * The commands for backups, restores and recoveries. {@code io.cairn.tools} does the work.
 */
@NullMarked
package io.cairn.cli.backup;

import org.jspecify.annotations.NullMarked;
