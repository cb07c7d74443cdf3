/** The command {@code cairn migrate}. {@code io.cairn.tools.migrate} does the work. */
@NullMarked
package io.cairn.cli.migrate;

import org.jspecify.annotations.NullMarked;
