package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Backups in an object store, which share content-addressed files. A backup exists only if its manifest does, so the
 * manifest is written last and deleted first.
 */
public final class BucketBackups implements BackupStore {
    private final S3Address address;
    private final BucketObjects objects;

    /** The names of backups whose manifest has been deleted, but whose other objects have not been deleted yet. */
    private final Set<String> deleted = new HashSet<>();

    private @Nullable StagingDirectory uploads;

    public BucketBackups(S3Address address, Bucket bucket) {
        this.address = address;
        this.objects = new BucketObjects(address, bucket);
    }

    /** Connects using the standard AWS environment variables and configuration files. */
    public static BucketBackups open(S3Address address) throws IOException {
        return new BucketBackups(address, S3Bucket.open(address));
    }

    @Override
    public String location() {
        return address.toString();
    }

    /** Uploads the backup, except for the files of which the store already has an intact copy. */
    @Override
    public Added add(Path backup, Consumer<String> steps) throws IOException {
        try {
            Added added = new BucketUpload(objects, backup, steps).run();
            restoreManifests(steps);
            return added;
        } finally {
            if (uploads != null) {
                // Delete older staged backups even if the upload failed, because the next attempt takes a new backup.
                uploads.deleteAllBut(Set.of(backup));
            }
        }
    }

    private void restoreManifests(Consumer<String> steps) throws IOException {
        for (String name : names()) {
            Optional<byte[]> intent =
                    isCorrupt(name) ? objects.readManifest(name, BucketObjects.INTENT) : Optional.empty();
            if (intent.isPresent()) {
                objects.writeText(name, BackupText.MANIFEST, intent.get());
                steps.accept("repaired " + objects.url(objects.key(name, BackupText.MANIFEST)) + ", which was corrupt");
            }
        }
    }

    /**
     * Returns whether a backup's manifest is corrupt. False if it is missing, because another process is then deleting
     * the backup.
     */
    private boolean isCorrupt(String name) throws IOException {
        try {
            return objects.readText(name, BackupText.MANIFEST)
                    .filter(bytes -> BackupText.decode(bytes).isEmpty())
                    .isPresent();
        } catch (UnreadableFileException e) {
            return !ArchivedObjectException.explains(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the sorted names of all backups that have a manifest. */
    List<String> names() throws IOException {
        return objects.listTexts().entrySet().stream()
                .filter(backup -> backup.getValue().containsKey(BackupText.MANIFEST))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public List<StoredBackup> list() throws IOException {
        List<String> names = names();
        Map<String, Long> sizes = objects.listData();
        List<StoredBackup> backups = new ArrayList<>();
        for (String name : names) {
            backups.add(StoredBackup.read(name, new BucketParts(objects, name, sizes)));
        }
        if (backups.stream().anyMatch(backup -> backup.problem().isPresent())) {
            // A backup that was deleted during the listing looks corrupt, so leave it out.
            List<String> still = names();
            backups.removeIf(backup -> !still.contains(backup.name()));
        }
        return backups;
    }

    private record BucketParts(BucketObjects objects, String backup, Map<String, Long> sizes)
            implements StoredBackup.Parts {
        @Override
        public Optional<byte[]> text(String name) throws IOException {
            return objects.readText(backup, name);
        }

        @Override
        public Optional<Long> size(FileSum file) {
            return Optional.ofNullable(sizes.get(objects.key(file)));
        }
    }

    /**
     * Returns the local upload directory. A backup is saved and verified locally, and only then uploaded, so that a
     * slow store never holds up a peer.
     */
    @Override
    public Path stage(Path staging) throws IOException {
        if (uploads == null) {
            uploads = StagingDirectory.toUpload(staging, address);
        }
        return uploads.path();
    }

    @Override
    public void scan(String directory, String after, Visitor visitor) throws IOException {
        objects.bucket().scan(address.prefix() + directory, after, visitor);
    }

    @Override
    public Optional<byte[]> read(String path, int bytesMax) throws IOException {
        return objects.read(address.prefix() + path, bytesMax, in -> in.readNBytes(bytesMax));
    }

    @Override
    public void write(String path, byte[] content) throws IOException {
        objects.write(address.prefix() + path, content);
    }

    @Override
    public void deleteFile(String path) throws IOException {
        objects.bucket().delete(address.prefix() + path);
    }

    @Override
    public Object copyOf(StoredBackup backup, FileSum file) {
        return file;
    }

    @Override
    public Optional<String> check(StoredBackup backup, FileSum file) throws IOException {
        return objects.check(file);
    }

    @Override
    public void record(StoredBackup backup, ScrubRecord scrubRecord) throws IOException {
        objects.writeText(backup.name(), BackupText.VERIFIED, scrubRecord.encode());
    }

    /** Deletes the backup's manifest. {@link #deleteLeftovers} deletes its other objects. */
    @Override
    public boolean delete(StoredBackup backup, Consumer<String> steps) throws IOException {
        String name = backup.name();
        boolean listed = ensureIntent(name);
        objects.bucket().delete(objects.key(name, BackupText.MANIFEST));
        deleted.add(name);
        steps.accept("deleted " + address + name);
        if (!listed) {
            objects.deleteRemainingTexts(name);
        }
        return true;
    }

    /**
     * Rewrites the backup's {@linkplain BucketObjects#INTENT intent} from its manifest if the intent is corrupt.
     * Returns false if neither is intact; the backup's data files are then unknown, and are not deleted.
     */
    private boolean ensureIntent(String name) throws IOException {
        if (objects.readManifest(name, BucketObjects.INTENT).isPresent()) {
            return true;
        }
        Optional<byte[]> manifest = objects.readManifest(name, BackupText.MANIFEST);
        if (manifest.isPresent()) {
            objects.writeText(name, BucketObjects.INTENT, manifest.get());
        }
        return manifest.isPresent();
    }

    @Override
    public boolean deleteLeftovers(Set<Long> clusterIds, Consumer<String> steps) throws IOException {
        boolean complete = new BucketSweep(objects, steps).run(deleted, clusterIds);
        deleted.clear();
        return complete;
    }

    /**
     * Downloads a backup. Does not verify it against its manifest. Leaves out the {@code verified} file: a restore does
     * not need it, and would reject a corrupt one.
     *
     * @param into the parent directory for the download
     * @return the backup's directory, in the local layout
     */
    Path fetch(BackupName backup, Path into) throws IOException {
        String name = backup.text();
        if (!names().contains(name)) {
            throw new IOException("there is no backup " + name + " in " + address);
        }
        Path directory = into.resolve(name);
        Files.createDirectories(directory.resolve(Manifest.FILES));
        Files.write(directory.resolve(BackupText.STATE), text(name, BackupText.STATE));
        byte[] manifest = text(name, BackupText.MANIFEST);
        if (StoredBackup.decodeManifest(manifest).isEmpty()) {
            manifest = objects.readManifest(name, BucketObjects.INTENT).orElse(manifest);
        }
        Files.write(directory.resolve(BackupText.MANIFEST), manifest);
        for (FileSum file :
                StoredBackup.decodeManifest(manifest).map(Manifest::files).orElse(List.of())) {
            objects.download(file, file.in(directory));
        }
        return directory;
    }

    private byte[] text(String name, String text) throws IOException {
        return objects.readText(name, text)
                .orElseThrow(() -> new IOException(
                        "the backup is corrupt: " + objects.url(objects.key(name, text)) + " " + StoredBackup.MISSING));
    }

    @Override
    public void close() throws IOException {
        objects.bucket().close();
        if (uploads != null) {
            uploads.close();
        }
    }
}
