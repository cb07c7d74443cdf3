package io.cairn.store.model;

/**
 * A lease, whose attached keys are deleted with it. Only the leader tracks its expiry time, which is not replicated.
 *
 * @param id any number but 0
 * @param ttlSeconds the granted TTL, at least 1
 * @param granted the index of the Raft log entry that granted the lease; distinguishes it from an earlier lease with
 *     the same ID
 */
public record Lease(long id, long ttlSeconds, long granted) {
    /**
     * The lease that marks a migration from etcd as in progress. While a cluster has this lease, no other lease
     * expires. An expiry would create a revision that the old cluster does not have, and the migration could then no
     * longer copy the old cluster's revisions. Only an import can create this lease, because {@code granted} is never 0
     * in a client's lease. {@code cairn migrate} renews the lease and revokes it when the migration ends. The TTL of
     * one hour leaves time to start that command manually.
     */
    public static final Lease MIGRATION = new Lease(0x6d696772617465L, 3600, 0);
}
