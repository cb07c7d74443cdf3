package io.cairn.cli.backup;

import io.cairn.cli.backup.BackupTarget.Added;
import io.cairn.cli.backup.Bucket.StoredObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Backups in an object store, which share content-addressed files. A backup exists only if its manifest does, so the
 * manifest is written last and deleted first. Unreferenced files are deleted once they are a day old; until then they
 * may belong to an upload in progress, here or elsewhere. Not thread-safe.
 */
final class BucketBackups implements BackupStore {
    private static final String MANIFEST = "manifest";
    private static final String STATE = "state";
    private static final String VERIFIED = "verified";
    /** The small files of a backup, in the order in which they are written. */
    private static final List<String> TEXTS = List.of(STATE, VERIFIED, MANIFEST);

    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private final S3Address address;
    private final Bucket bucket;
    /** Key prefixes of the text files and the data files. */
    private final String texts;

    private final String data;

    BucketBackups(S3Address address, Bucket bucket) {
        this.address = address;
        this.bucket = bucket;
        this.texts = address.prefix() + "backups/";
        this.data = address.prefix() + "files/";
    }

    /** Connects using the standard AWS environment variables and configuration files. */
    static BucketBackups open(S3Address address) throws IOException {
        return new BucketBackups(address, S3Bucket.open(address));
    }

    /** Uploads a verified backup, skipping files that the store already has. */
    Added upload(Path backup) throws IOException {
        String name = String.valueOf(backup.getFileName());
        Path manifest = backup.resolve(MANIFEST);
        BackupManifest contents = decode(manifest.toString(), Files.readAllBytes(manifest));
        List<DataFile> missing = missing(contents);
        for (DataFile file : missing) {
            bucket.put(data + file.key(), backup.resolve("files").resolve(file.name()), file.crc32c());
        }
        for (String text : TEXTS) {
            Path file = backup.resolve(text);
            bucket.put(key(name, text), file, crc32c(Files.readAllBytes(file)));
        }
        if (!missing(contents).isEmpty()) {
            bucket.delete(List.of(key(name, MANIFEST)));
            throw new IOException("somebody else deletes files from " + address + "; only one schedule may do that");
        }
        long bytes = missing.stream().mapToLong(DataFile::size).sum();
        return new Added(address + name, missing.size(), bytes);
    }

    private List<DataFile> missing(BackupManifest contents) throws IOException {
        Map<String, Long> there =
                bucket.list(data).stream().collect(Collectors.toMap(StoredObject::key, StoredObject::size));
        return contents.files().stream()
                .filter(file -> there.getOrDefault(data + file.key(), -1L) != file.size())
                .toList();
    }

    private static int crc32c(byte[] bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return (int) sum.getValue();
    }

    private String key(String backup, String text) {
        return texts + backup + "/" + text;
    }

    /** All that are complete, oldest first. Only verified ones are uploaded. */
    List<BackupName> good() throws IOException {
        return good(bucket.list(texts));
    }

    private List<BackupName> good(List<StoredObject> objects) {
        return objects.stream()
                .map(object -> object.key().substring(texts.length()))
                .filter(path -> path.endsWith("/" + MANIFEST))
                .map(path -> BackupName.parse(path.substring(0, path.length() - MANIFEST.length() - 1)))
                .flatMap(Optional::stream)
                .sorted()
                .toList();
    }

    /** Deletes backups and unreferenced files. */
    void delete(List<BackupName> backups) throws IOException {
        bucket.delete(
                backups.stream().map(backup -> key(backup.text(), MANIFEST)).toList());
        List<StoredObject> all = new ArrayList<>(bucket.list(texts));
        Set<String> used = new HashSet<>();
        for (BackupName backup : good(all)) {
            TEXTS.forEach(text -> used.add(key(backup.text(), text)));
            contents(backup).files().forEach(file -> used.add(data + file.key()));
        }
        all.addAll(bucket.list(data));
        // Use the store's clock: a backup was just added, so the newest object approximates its current time.
        Instant limit = all.stream()
                .map(StoredObject::modified)
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH)
                .minus(ABANDONED_AFTER);
        bucket.delete(all.stream()
                .filter(object ->
                        !used.contains(object.key()) && object.modified().isBefore(limit))
                .map(StoredObject::key)
                .toList());
    }

    private BackupManifest contents(BackupName backup) throws IOException {
        String key = key(backup.text(), MANIFEST);
        return decode(address + key.substring(address.prefix().length()), bucket.read(key));
    }

    private static BackupManifest decode(String where, byte[] manifest) throws IOException {
        return BackupManifest.decode(manifest).orElseThrow(() -> new IOException(where + " is damaged"));
    }

    @Override
    public List<StoredBackup> list() throws IOException {
        List<StoredObject> objects = new ArrayList<>(bucket.list(texts));
        List<BackupName> names = good(objects);
        objects.addAll(bucket.list(data));
        Map<String, Long> sizes = objects.stream().collect(Collectors.toMap(StoredObject::key, StoredObject::size));
        List<StoredBackup> backups = new ArrayList<>();
        for (BackupName backup : names) {
            backups.add(StoredBackup.read(backup.text(), new StoredBackup.Parts() {
                @Override
                public Optional<byte[]> text(String name) throws IOException {
                    String key = key(backup.text(), name);
                    return sizes.containsKey(key) ? Optional.of(bucket.read(key)) : Optional.empty();
                }

                @Override
                public Optional<Long> size(DataFile file) {
                    return Optional.ofNullable(sizes.get(data + file.key()));
                }
            }));
        }
        return backups;
    }

    /**
     * Downloads a backup. Does not verify it against its manifest.
     *
     * @param into the parent folder for the download
     * @return the backup's folder, in the local layout
     */
    Path fetch(BackupName backup, Path into) throws IOException {
        if (!good().contains(backup)) {
            throw new IOException("there is no backup " + backup + " in " + address);
        }
        Path folder = into.resolve(backup.text());
        Path files = Files.createDirectories(folder.resolve("files"));
        for (String text : TEXTS) {
            Files.write(folder.resolve(text), bucket.read(key(backup.text(), text)));
        }
        for (DataFile file : contents(backup).files()) {
            bucket.get(data + file.key(), files.resolve(file.name()));
        }
        return folder;
    }

    @Override
    public void close() {
        bucket.close();
    }
}
