package io.cairn.store.model;

/**
 * A lease; attached keys are deleted with it. Its expiry time is not replicated: only the leader tracks it.
 *
 * @param id any number but 0
 * @param ttlSeconds the granted TTL, at least 1
 * @param granted index of the log entry that granted it; distinguishes it from an earlier lease with the same id
 */
public record Lease(long id, long ttlSeconds, long granted) {
    /**
     * While a cluster has this lease, none of its other leases expires. An expiry would be a write of its own, after which it can no
     * longer follow the cluster that it was imported from. Only an import makes it: no client's grant has the index 0.
     * {@code cairn migrate} renews it and revokes it at its end; an hour is time enough to start that by hand.
     */
    public static final Lease MIGRATION = new Lease(0x6d696772617465L, 3600, 0);
}
