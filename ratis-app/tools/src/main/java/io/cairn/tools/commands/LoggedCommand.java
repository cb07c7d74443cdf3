package io.cairn.tools.commands;

import java.time.Instant;

/**
 * One command in a Raft log. It may have been rejected, or repeat a command whose response was lost.
 *
 * @param index the Raft log entry, which may have several commands
 * @param time the time of that entry
 * @param user empty if the client was not authenticated, or if a peer proposed the command
 * @param text the command, in one line. Passwords and their hashes are left out
 */
public record LoggedCommand(long index, Instant time, String user, String text) {}
