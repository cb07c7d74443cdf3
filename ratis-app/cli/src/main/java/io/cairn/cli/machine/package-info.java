/**
 * The CLI commands that use and manage the cluster's state machine. Start with {@code SubmitCommand} for sending
 * requests, and with {@code MachineCommand} for administration.
 */
@NullMarked
package io.cairn.cli.machine;

import org.jspecify.annotations.NullMarked;
