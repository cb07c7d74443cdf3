package io.cairn.client.replica;

import java.time.Instant;

/**
 * A state, and the last command that it includes.
 *
 * @param position the position of that command, or 0 before the first command
 * @param time the time of that command
 * @param active the name and version of the code that the log requires at that position
 */
record StateAt<S extends MemoryState>(S state, long position, Instant time, StateId active) {}
