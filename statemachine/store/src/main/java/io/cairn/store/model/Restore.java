package io.cairn.store.model;

/**
 * The start of a cluster from another cluster's data, comparable to a timeline switch in PostgreSQL. A cluster's
 * lineage is the list of these restores.
 *
 * @param sourceCluster ID of the cluster that the data came from, or 0 for an etcd snapshot file, which has no cluster
 *     ID
 * @param sourceRevision revision of that data
 * @param firstRevision revision at which the new cluster began
 * @param millis the time at which the new cluster began, in epoch milliseconds
 */
public record Restore(long sourceCluster, long sourceRevision, long firstRevision, long millis) {
    /**
     * Validates the revisions.
     *
     * @throws IllegalArgumentException if the first revision is below the source revision
     */
    public Restore {
        if (firstRevision < sourceRevision) {
            throw new IllegalArgumentException(
                    "a restore must not lower the revision from " + sourceRevision + " to " + firstRevision);
        }
    }
}
