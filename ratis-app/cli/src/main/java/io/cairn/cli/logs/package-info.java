/** The commands for logs. */
@NullMarked
package io.cairn.cli.logs;

import org.jspecify.annotations.NullMarked;
