/**
 * The entry point of the command line. Start with {@link io.cairn.cli.Cairn}. Each command in {@code cairn --help} has
 * a class whose name ends in "Command", usually in a subpackage. Its subcommands are nested classes or classes in the
 * same package. Commands access the cluster through {@code cairn-client}.
 *
 * <p>Building the model of all commands takes longer than running most commands, so {@code Subcommands} builds only the
 * model of the command that was invoked.
 */
@NullMarked
package io.cairn.cli;

import org.jspecify.annotations.NullMarked;
