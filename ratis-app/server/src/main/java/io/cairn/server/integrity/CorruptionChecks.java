package io.cairn.server.integrity;

import java.time.Duration;

/**
 * When a full check begins without an operator. A zero interval disables that check.
 *
 * @param initial whether a peer begins one before it serves clients
 * @param interval time between the leader's checks
 * @param compactionInterval least time after a check until the leader begins one because of a compaction
 */
public record CorruptionChecks(boolean initial, Duration interval, Duration compactionInterval) {}
