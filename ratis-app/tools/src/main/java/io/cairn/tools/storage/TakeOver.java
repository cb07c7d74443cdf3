package io.cairn.tools.storage;

import io.cairn.common.ShellWord;
import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An operator's confirmation that a restored cluster replaces the cluster whose backup location it saves to. Nothing
 * else distinguishes a successor from a test copy, so a restore never chooses such a cluster without it. Saving needs no
 * confirmation, because a cluster that has just been restored must not run without backups.
 *
 * @param backups all backups in the store
 */
public record TakeOver(BackupStore store, List<StoredBackup> backups) {
    private static final String DIRECTORY = "take-over/";

    public static TakeOver in(BackupStore store) throws IOException {
        return new TakeOver(store, store.list());
    }

    /**
     * Confirms a cluster, and withdraws the confirmations of its rivals, so that a mistake can be corrected.
     *
     * @return the IDs of the rivals, which are the related clusters in the store other than its ancestors
     * @throws IOException if the store has no backup of the cluster
     */
    public List<Long> confirm(long clusterId) throws IOException {
        Lineage own = lineage(clusterId)
                .orElseThrow(() -> new IOException(
                        "there is no backup of cluster " + Long.toHexString(clusterId) + " in " + store.location()));
        List<Long> rivals = backups.stream()
                .map(Lineage::of)
                .filter(other -> other.clusterId() != clusterId
                        && other.isRelatedTo(own)
                        && !own.descendsFrom(other.clusterId()))
                .map(Lineage::clusterId)
                .distinct()
                .toList();
        for (long rival : rivals) {
            withdraw(rival);
        }
        store.write(DIRECTORY + name(clusterId), new byte[0]);
        return rivals;
    }

    /** Deletes the confirmation, if there is one. */
    public void withdraw(long clusterId) throws IOException {
        if (isConfirmed(clusterId)) {
            store.deleteFile(DIRECTORY + name(clusterId));
        }
    }

    /** Returns a message for the operator if the cluster needs a confirmation and has none. */
    public Optional<String> missing(long clusterId) throws IOException {
        if (lineage(clusterId).filter(this::hasPredecessor).isEmpty() || isConfirmed(clusterId)) {
            return Optional.empty();
        }
        String id = Long.toHexString(clusterId);
        return Optional.of("cluster " + id + " is a restored copy of another cluster in " + store.location()
                + ", so a restore uses its backups only by name. If it replaces that cluster and is not a test, run"
                + " `cairn backup take-over " + ShellWord.of(store.location()) + " " + id + "`");
    }

    /** A corrupt backup may have lost its lineage, so the longest one counts. */
    private Optional<Lineage> lineage(long clusterId) {
        return backups.stream()
                .filter(backup -> backup.clusterId().equals(Optional.of(clusterId)))
                .map(Lineage::of)
                .reduce((one, other) ->
                        one.restores().size() >= other.restores().size() ? one : other);
    }

    /** Returns whether the store has a backup of an ancestor, or of another copy of an ancestor. */
    private boolean hasPredecessor(Lineage own) {
        return backups.stream()
                .map(Lineage::of)
                .anyMatch(other -> other.clusterId() != own.clusterId()
                        && other.isRelatedTo(own)
                        && !other.descendsFrom(own.clusterId()));
    }

    /** Lists the directory, because S3 may deny a read of a missing object instead of reporting that it is missing. */
    private boolean isConfirmed(long clusterId) throws IOException {
        Set<String> names = new HashSet<>();
        store.scan(DIRECTORY, "", names::add);
        return names.contains(name(clusterId));
    }

    private static String name(long clusterId) {
        return HexFormat.of().toHexDigits(clusterId);
    }
}
