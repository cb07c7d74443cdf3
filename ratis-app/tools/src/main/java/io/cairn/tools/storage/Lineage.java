package io.cairn.tools.storage;

import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The restores that led to the cluster of a backup; see docs/reference/backup-format.md.
 *
 * @param restores the restores, newest first; empty if the cluster began without data
 */
public record Lineage(long clusterId, List<Restore> restores) {
    /** @param sourceCluster the ID of the cluster whose data was restored; 0 for a snapshot file */
    public record Restore(long sourceCluster, long sourceRevision, long firstRevision, Instant time) {
        private static Restore parse(String line) {
            String[] fields = line.split(" ");
            return new Restore(
                    HexFormat.fromHexDigitsToLong(fields[0]),
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Instant.ofEpochMilli(Long.parseLong(fields[3])));
        }

        @Override
        public String toString() {
            return (sourceCluster == 0 ? "a snapshot file" : Long.toHexString(sourceCluster)) + " at " + sourceRevision;
        }
    }

    public static Lineage of(StoredBackup backup) {
        return new Lineage(
                backup.clusterId().orElse(0L),
                backup.state().values("restore").stream().map(Restore::parse).toList());
    }

    /** Returns the restore with which the cluster began. */
    public Optional<Restore> last() {
        return restores.stream().findFirst();
    }

    /** Returns whether one cluster descends from the other, or both from a third. */
    public boolean isRelatedTo(Lineage other) {
        Set<Long> common = clusters();
        common.retainAll(other.clusters());
        return !common.isEmpty();
    }

    /** Returns whether this cluster was restored from the given cluster, directly or through other restores. */
    public boolean descendsFrom(long ancestor) {
        return restores.stream().anyMatch(restore -> restore.sourceCluster() == ancestor);
    }

    private Set<Long> clusters() {
        Set<Long> clusters = new HashSet<>(Set.of(clusterId));
        restores.forEach(restore -> clusters.add(restore.sourceCluster()));
        clusters.remove(0L);
        return clusters;
    }
}
