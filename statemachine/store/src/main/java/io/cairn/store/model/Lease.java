package io.cairn.store.model;

/**
 * A lease; attached keys are deleted with it. Its expiry time is not replicated: only the leader tracks it.
 *
 * @param id any number but 0
 * @param ttlSeconds the granted TTL, at least 1
 * @param granted the index of the Raft log entry that granted the lease; distinguishes it from an earlier lease with
 *     the same ID
 */
public record Lease(long id, long ttlSeconds, long granted) {
    /**
     * The lease that marks a migration in progress. While a cluster has this lease, no other lease expires. An expiry
     * would create a revision that the old cluster does not have, and the migration could then no longer copy the old
     * cluster's revisions. Only an import creates this lease, because no client's grant has the index 0. {@code cairn
     * migrate} renews the lease and revokes it when the migration ends. The TTL of one hour leaves time to start that
     * command manually.
     */
    public static final Lease MIGRATION = new Lease(0x6d696772617465L, 3600, 0);
}
