/**
 * The command {@code cairn migrate}. {@code MigrateCommand} parses the options, and {@code io.cairn.tools.migrate} does
 * the work.
 */
@NullMarked
package io.cairn.cli.migrate;

import org.jspecify.annotations.NullMarked;
