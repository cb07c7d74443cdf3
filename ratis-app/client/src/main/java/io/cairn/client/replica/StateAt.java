package io.cairn.client.replica;

import java.time.Instant;

/**
 * A state, and the last command that it includes.
 *
 * @param position the position of that command; 0 before the first command
 * @param time the time of that command
 */
record StateAt<S extends MemoryState>(S state, long position, Instant time) {}
