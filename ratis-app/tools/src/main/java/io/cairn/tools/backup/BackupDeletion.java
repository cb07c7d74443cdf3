package io.cairn.tools.backup;

import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.S3Address;
import io.cairn.tools.storage.StoredBackup;
import io.cairn.tools.storage.TakeOver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Deletes backups, and the files that no other backup needs. Each method returns false if it kept a backup or its
 * files, because deleting them might have destroyed other data.
 *
 * @param location a directory or {@code s3://BUCKET/PREFIX}
 */
public record BackupDeletion(String location, ToolListener listener) {
    /** @throws ToolException if the location names one backup */
    public BackupDeletion {
        if (S3Address.is(location) && S3Address.parse(location).backup().isPresent()) {
            throw ToolException.badArguments("TARGET includes a backup name; pass it as a separate argument");
        }
    }

    /** @throws IOException if no backup has one of the names; nothing is deleted in that case */
    public boolean byName(List<String> names) throws IOException {
        try (BackupStore store = BackupStore.open(location)) {
            List<StoredBackup> all = store.list();
            List<StoredBackup> chosen = new ArrayList<>();
            for (String name : new LinkedHashSet<>(names)) {
                chosen.add(BackupStore.named(all, name)
                        .orElseThrow(() -> new IOException("there is no backup " + name + " in " + location)));
            }
            boolean deleted = delete(store, chosen, Set.of());
            for (long cluster : chosen.stream()
                    .flatMap(backup -> backup.clusterId().stream())
                    .distinct()
                    .toList()) {
                deleteUnusableEntries(store, cluster);
            }
            return deleted;
        }
    }

    /** No restore can use the entries before the oldest backup, and they may hold what was erased since. */
    private void deleteUnusableEntries(BackupStore store, long cluster) throws IOException {
        // A backup whose manifest is unreadable may belong to this cluster, and has the index 0.
        OptionalLong oldest = store.list().stream()
                .filter(backup -> backup.clusterId().orElse(cluster) == cluster)
                .mapToLong(StoredBackup::index)
                .min();
        Archive archive = store.archive(cluster);
        long files = oldest.isPresent() ? archive.deleteUpTo(oldest.getAsLong()) : archive.deleteAll();
        if (files > 0) {
            listener.info("deleted " + files + " files of the archive that no remaining backup needs");
        }
    }

    /** Deletes the archive and all backups of a cluster, except renamed ones. */
    public boolean ofCluster(long clusterId) throws IOException {
        try (BackupStore store = BackupStore.open(location)) {
            List<StoredBackup> chosen = store.list().stream()
                    .filter(backup -> backup.belongsTo(clusterId))
                    .toList();

            boolean all = delete(store, chosen, Set.of(clusterId));
            long files = store.archive(clusterId).deleteAll();
            if (chosen.isEmpty() && files == 0) {
                throw new IOException(
                        "there is no backup of cluster " + Long.toHexString(clusterId) + " in " + location);
            }
            TakeOver.in(store).withdraw(clusterId);
            if (files > 0) {
                listener.info("deleted " + files + " files of the archive");
            }
            return all;
        }
    }

    private boolean delete(BackupStore store, List<StoredBackup> chosen, Set<Long> clusterIds) throws IOException {
        boolean all = true;
        for (StoredBackup backup : chosen) {
            all &= store.delete(backup, listener::info);
        }
        return store.deleteLeftovers(clusterIds, listener::info) && all;
    }
}
