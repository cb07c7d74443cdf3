/**
 * The base classes, global options and cluster access that all commands share. Start with {@code CliCommand}, or with
 * {@code ClientCommand} for a command that connects to a cluster.
 */
@NullMarked
package io.cairn.cli.command;

import org.jspecify.annotations.NullMarked;
