package io.cairn.store.model;

/**
 * One step in a cluster's lineage: the start of a cluster from another cluster's data. Comparable to a timeline switch
 * in PostgreSQL.
 *
 * @param sourceCluster id of the cluster that the data came from; 0 for a snapshot file, which does not name it
 * @param sourceRevision revision of that data
 * @param firstRevision revision at which the new cluster began
 * @param millis the time at which the new cluster began, in epoch milliseconds
 */
public record Restore(long sourceCluster, long sourceRevision, long firstRevision, long millis) {
    /** @throws IllegalArgumentException if the revision would go down */
    public Restore {
        if (firstRevision < sourceRevision) {
            throw new IllegalArgumentException("revisions never go down: " + sourceRevision + " to " + firstRevision);
        }
    }
}
