package io.cairn.tools.storage;

import io.cairn.common.ByteSize;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Deletes the remaining objects of backups that have an {@linkplain BucketObjects#INTENT intent} but no manifest. Such
 * a backup was either deleted or never fully uploaded. A data file is deleted only if the intent lists it, which proves
 * that Cairn wrote it. The file is kept if any other backup or upload, of any cluster, also lists it. Use an instance
 * only once.
 */
final class BucketSweep {
    private final BucketObjects objects;
    private final Consumer<String> steps;

    private final Map<String, Manifest> remains = new TreeMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Set<FileSum> needed = new HashSet<>();

    BucketSweep(BucketObjects objects, Consumer<String> steps) {
        this.objects = objects;
        this.steps = steps;
    }

    /**
     * @param deleted backups whose manifest this process has deleted
     * @param clusterIds the clusters whose uploads count as abandoned after {@link BackupStore#ABANDONED_AFTER}
     * @return false if the sweep stopped because another backup's manifest is unreadable
     */
    boolean run(Set<String> deleted, Set<Long> clusterIds) throws IOException {
        findRemains(deleted, clusterIds);
        for (Map.Entry<String, Manifest> backup : remains.entrySet()) {
            if (!sweep(backup.getKey(), backup.getValue())) {
                return false;
            }
        }
        return true;
    }

    private void findRemains(Set<String> deleted, Set<Long> clusterIds) throws IOException {
        Map<String, Map<String, Instant>> backups = objects.listTexts();
        // Use the store's clock: a backup was just added, so the newest object approximates its current time.
        Instant limit = backups.values().stream()
                .flatMap(texts -> texts.values().stream())
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH)
                .minus(BackupStore.ABANDONED_AFTER);
        for (Map.Entry<String, Map<String, Instant>> backup : backups.entrySet()) {
            String name = backup.getKey();
            Instant begun = backup.getValue().get(BucketObjects.INTENT);
            if (begun != null && !backup.getValue().containsKey(BackupText.MANIFEST)) {
                manifest(name, BucketObjects.INTENT)
                        .filter(intent -> deleted.contains(name)
                                || clusterIds.contains(intent.info().clusterId()) && begun.isBefore(limit))
                        .ifPresent(intent -> remains.put(name, intent));
            }
        }
        seen.addAll(remains.keySet());
    }

    /**
     * Deletes the remains of one backup, and returns false if it had to stop. The intent is deleted last, so that a
     * later sweep can finish an interrupted sweep.
     */
    private boolean sweep(String name, Manifest intent) throws IOException {
        Set<String> stored = objects.listData().keySet();
        int files = 0;
        long bytes = 0;
        for (FileSum file : intent.files()) {
            if (!stored.contains(objects.key(file)) || needed.contains(file)) {
                continue;
            }
            if (!collectNeededFiles()) {
                return false;
            }
            if (!needed.contains(file)) {
                objects.bucket().delete(objects.key(file));
                files++;
                bytes += file.size();
            }
        }
        objects.deleteRemainingTexts(name);
        steps.accept("deleted the remains of " + objects.address() + name + ": " + files + " files, "
                + ByteSize.format(bytes) + ", that no other backup needs");
        return true;
    }

    /**
     * Collects the files that other backups need. Called before each deletion, because an upload that has begun
     * meanwhile may reuse any file. Returns false if the files of some backup cannot be determined.
     */
    private boolean collectNeededFiles() throws IOException {
        for (Map.Entry<String, Map<String, Instant>> backup :
                objects.listTexts().entrySet()) {
            String name = backup.getKey();
            boolean complete = backup.getValue().containsKey(BackupText.MANIFEST);
            if (seen.contains(name) || !complete && !backup.getValue().containsKey(BucketObjects.INTENT)) {
                continue;
            }
            Optional<Manifest> manifest = manifest(name, BucketObjects.INTENT);
            if (manifest.isEmpty() && complete) {
                manifest = manifest(name, BackupText.MANIFEST);
            }
            if (manifest.isEmpty() && complete) {
                steps.accept("no data files are deleted while the manifest of " + objects.address() + name
                        + " is unreadable, since it may need them");
                return false;
            }
            manifest.ifPresent(found -> needed.addAll(found.files()));
            seen.add(name);
        }
        return true;
    }

    private Optional<Manifest> manifest(String name, String text) throws IOException {
        return objects.readManifest(name, text).flatMap(StoredBackup::decodeManifest);
    }
}
