package io.cairn.server.etcd.lease;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.UnavailableException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Lease timers, which only the leader tracks, accessible from any peer. Futures fail with {@link UnavailableException}
 * and may complete on a thread that must not block, so callbacks need their own executor. Requests are queued fairly
 * between clients. Thread-safe; never blocks.
 */
public interface LeaseTimes {
    /** Returns the minimum TTL granted, in seconds; it must outlast a leader change. */
    long minTtlSeconds();

    /** Renews a lease. Completes with the granted TTL in seconds, or 0 if the lease no longer exists. */
    CompletableFuture<Long> renew(long id, ClientId client);

    /**
     * Returns the remaining TTL in whole seconds, possibly negative; empty if the lease does not exist. Completes only
     * once the local view includes everything that the leader knew about the lease.
     */
    CompletableFuture<OptionalLong> secondsLeft(long id, ClientId client);
}
