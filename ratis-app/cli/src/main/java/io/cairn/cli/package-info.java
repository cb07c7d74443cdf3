/**
 * The entry point of the command line. Each command in {@code cairn --help} has a {@code …Command} class, usually in a
 * subpackage and with its subcommands nested in or beside it. Cluster access goes through cairn-client.
 */
@NullMarked
package io.cairn.cli;

import org.jspecify.annotations.NullMarked;
