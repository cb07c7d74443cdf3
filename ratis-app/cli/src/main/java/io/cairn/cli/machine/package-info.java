/**
 * The commands that submit commands and queries to the cluster's state machine, and that manage it. Start with
 * {@code SubmitCommand} for the former and {@code MachineCommand} for the latter.
 */
@NullMarked
package io.cairn.cli.machine;

import org.jspecify.annotations.NullMarked;
