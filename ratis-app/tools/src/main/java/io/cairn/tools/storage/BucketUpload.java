package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.tools.storage.BackupStore.Added;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Uploads one verified backup. The backup exists once its manifest does, and by then all its files have been read back.
 */
final class BucketUpload {
    private final BucketObjects objects;
    private final Path backup;
    private final String name;
    private final Consumer<String> steps;
    private final Set<FileSum> uploaded = new HashSet<>();

    BucketUpload(BucketObjects objects, Path backup, Consumer<String> steps) {
        this.objects = objects;
        this.backup = backup;
        this.name = DirectoryBackups.name(backup);
        this.steps = steps;
    }

    Added run() throws IOException {
        byte[] bytes = Files.readAllBytes(backup.resolve(BackupText.MANIFEST));
        Manifest manifest = StoredBackup.decodeManifest(bytes)
                .orElseThrow(() -> new IOException(backup + " has a manifest that this build does not read"));
        objects.writeText(name, BucketObjects.INTENT, bytes);
        Set<String> stored = objects.listData().keySet();
        for (FileSum file : manifest.files()) {
            if (stored.contains(objects.key(file))) {
                reuse(file);
            } else {
                upload(file);
            }
        }
        for (String text : List.of(BackupText.STATE, BackupText.VERIFIED, BackupText.MANIFEST)) {
            objects.writeText(name, text, Files.readAllBytes(backup.resolve(text)));
        }
        uploadVanished(manifest);
        long size = uploaded.stream().mapToLong(FileSum::size).sum();
        return new Added(objects.address() + name, uploaded.size(), size);
    }

    private void reuse(FileSum file) throws IOException {
        Optional<String> problem = objects.check(file);
        if (problem.isPresent()) {
            upload(file);
            String url = objects.url(objects.key(file));
            steps.accept(
                    ArchivedObjectException.explains(problem.get())
                            ? "uploaded " + url + " again, because the store had archived it"
                            : "repaired " + url + ", which was corrupt: " + problem.get());
        }
    }

    private void upload(FileSum file) throws IOException {
        objects.writeData(file, file.in(backup));
        uploaded.add(file);
    }

    /**
     * Uploads the files that have disappeared. Another process may have been about to delete a file when the intent was
     * written.
     */
    private void uploadVanished(Manifest manifest) throws IOException {
        Set<String> stored = objects.listData().keySet();
        for (FileSum file : manifest.files()) {
            if (!stored.contains(objects.key(file))) {
                upload(file);
            }
        }
    }
}
