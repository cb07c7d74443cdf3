package io.cairn.server.integrity;

import java.time.Duration;

/**
 * The settings for automatic full checks. A zero interval disables the corresponding checks.
 *
 * @param initial whether a peer begins a check before it serves clients
 * @param interval time between the leader's checks
 * @param compactionInterval the minimum time after a check until the leader begins another because of a compaction
 */
public record CorruptionChecks(boolean initial, Duration interval, Duration compactionInterval) {}
