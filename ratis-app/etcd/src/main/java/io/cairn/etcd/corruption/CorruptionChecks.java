package io.cairn.etcd.corruption;

import java.time.Duration;

/**
 * When a peer compares its data with the other members. A zero interval disables that check.
 *
 * @param initial whether it does so before it serves clients
 * @param interval time between the leader's checks
 * @param compactionInterval how often the leader polls for a new compaction, after which it checks
 */
public record CorruptionChecks(boolean initial, Duration interval, Duration compactionInterval) {}
