package io.cairn.consensus.health;

import io.cairn.consensus.Stalls;

/**
 * What a peer has measured about itself.
 *
 * @param waitNanos how long work has waited for this leader, whatever the cause; 0 on any other peer
 * @param stalledNanos like {@code waitNanos}, but counted from the last entry that was applied
 * @param workNanos how long this peer currently takes to sync and apply an entry
 * @param eventLoopNanos how long a test task has waited for the event loop
 * @param entryBytes see {@link LocalSignals#entryBytes}
 * @param shouldYield see {@link LocalSignals#shouldYield}
 * @param quiet whether this peer has applied all its entries, and hears from its leader or from all its followers
 */
public record LocalHealth(
        long appliedIndex,
        Stalls stalls,
        long waitNanos,
        long stalledNanos,
        long workNanos,
        long eventLoopNanos,
        long entryBytes,
        boolean shouldYield,
        boolean quiet) {}
