package io.cairn.consensus.ratis.repair;

import org.apache.ratis.server.RaftServer.Division;

/**
 * Ratis 3.3.0 can deadlock when it closes its log: it waits for the thread that evicts cached segments while it holds a
 * lock that this thread may need. So that thread is ended first.
 */
public final class CacheEviction {
    private CacheEviction() {}

    /** Call just before the division is closed. Blocks while an eviction is running. */
    public static void stop(Division division) {
        RatisInternals.get().cacheEviction(division).close();
    }
}
