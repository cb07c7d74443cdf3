package io.cairn.store.model;

/**
 * One step in a cluster's lineage: the start of a cluster from another cluster's data. Comparable to a timeline switch
 * in PostgreSQL.
 *
 * @param sourceCluster ID of the cluster that the data came from; 0 for a snapshot file, which does not name it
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
