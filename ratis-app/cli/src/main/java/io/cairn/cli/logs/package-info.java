/** The commands that append to, read and manage logs and their cursors. Start with {@code LogCommand}. */
@NullMarked
package io.cairn.cli.logs;

import org.jspecify.annotations.NullMarked;
