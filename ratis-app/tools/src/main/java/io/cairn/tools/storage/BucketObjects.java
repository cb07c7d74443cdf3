package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The objects of a backup location in a bucket; see docs/reference/backup-format.md. Objects whose keys do not follow
 * that format are ignored. Many stores do not check what they receive, so everything that is written is read back.
 */
record BucketObjects(S3Address address, Bucket bucket) {
    /**
     * The name of a backup's intent: a copy of its manifest that is written first and deleted last. The intent records
     * which data files Cairn wrote.
     */
    static final String INTENT = "intent";

    private static final Pattern TEXT_KEY = Pattern.compile("([^/]+)/(intent|manifest|state|verified)");
    private static final Pattern DATA_KEY = Pattern.compile("[0-9a-f]{8}-\\d+-[^/]+");

    /**
     * The maximum number of uploads of one object. Corruption in transit is rare, so a store that corrupts an object
     * this often is broken.
     */
    private static final int WRITES_MAX = 3;

    /** Returns the key prefix of the text files. */
    private String texts() {
        return address.prefix() + "backups/";
    }

    /** Returns the key prefix of the data files. */
    private String data() {
        return address.prefix() + Manifest.FILES + "/";
    }

    String key(String backup, String text) {
        return texts() + backup + "/" + text;
    }

    String key(FileSum file) {
        return data() + objectName(file);
    }

    /** Files with different contents almost never have the same object name. */
    static String objectName(FileSum file) {
        return HexFormat.of().toHexDigits(file.crc32c()) + "-" + file.size() + "-" + file.name();
    }

    /** Returns the URL of a key, as shown to an operator. */
    String url(String key) {
        return address + key.substring(address.prefix().length());
    }

    /** Returns when each text file was written, by backup name (sorted) and then by file name. */
    Map<String, Map<String, Instant>> listTexts() throws IOException {
        Map<String, Map<String, Instant>> backups = new TreeMap<>();
        for (Bucket.StoredObject object : bucket.list(texts(), TEXT_KEY.asMatchPredicate())) {
            String[] parts = object.key().substring(texts().length()).split("/");
            if (BackupName.parse(parts[0]).isPresent()) {
                backups.computeIfAbsent(parts[0], name -> new HashMap<>()).put(parts[1], object.modified());
            }
        }
        return backups;
    }

    /** Returns the size of each data file, by key. */
    Map<String, Long> listData() throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        bucket.list(data(), DATA_KEY.asMatchPredicate()).forEach(object -> sizes.put(object.key(), object.size()));
        return sizes;
    }

    /**
     * Reads a text file of a backup; empty if the file is missing.
     *
     * @throws UnreadableFileException if only this object is affected
     */
    Optional<byte[]> readText(String backup, String text) throws IOException {
        return read(key(backup, text), 0, in -> in.readNBytes(BackupText.BYTES_MAX));
    }

    /** The backup's manifest or intent; empty unless it is intact. */
    Optional<byte[]> readManifest(String backup, String text) throws IOException {
        try {
            return readText(backup, text)
                    .filter(bytes -> StoredBackup.decodeManifest(bytes).isPresent());
        } catch (UnreadableFileException e) {
            return Optional.empty();
        }
    }

    /** Reads the stored file and returns what is wrong with it; empty if it is intact. */
    Optional<String> check(FileSum file) throws IOException {
        try {
            Optional<Checksum> found = read(key(file), file.size(), Checksum::of);
            return found.isEmpty()
                    ? Optional.of(StoredBackup.MISSING)
                    : found.get().differenceFrom(file);
        } catch (UnreadableFileException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /**
     * Reads an object. Some stores return an error for a corrupt object; a successful listing distinguishes that error
     * from an outage.
     */
    <T> Optional<T> read(String key, long size, Bucket.Reader<T> reader) throws IOException {
        try {
            return bucket.read(key, size, reader);
        } catch (ArchivedObjectException archived) {
            throw new UnreadableFileException(new IOException("it " + ArchivedObjectException.PROBLEM));
        } catch (IOException first) {
            bucket.list(key, String::isEmpty);
            try {
                return bucket.read(key, size, reader);
            } catch (IOException again) {
                bucket.list(key, String::isEmpty);
                throw new UnreadableFileException(again);
            }
        }
    }

    void writeText(String backup, String text, byte[] content) throws IOException {
        write(key(backup, text), content);
    }

    void write(String key, byte[] content) throws IOException {
        write(key, Checksum.of(content), () -> bucket.put(key, content));
    }

    void writeData(FileSum file, Path content) throws IOException {
        write(key(file), new Checksum(file.size(), file.crc32c()), () -> bucket.put(key(file), content, file.crc32c()));
    }

    private interface Put {
        void run() throws IOException;
    }

    private void write(String key, Checksum expected, Put put) throws IOException {
        for (int i = 0; i < WRITES_MAX; i++) {
            put.run();
            if (bucket.read(key, expected.size(), Checksum::of).equals(Optional.of(expected))) {
                return;
            }
        }
        throw new IOException(url(key) + " was uploaded " + WRITES_MAX + " times and never read back intact;"
                + " check the store and any proxy in front of it");
    }

    void download(FileSum file, Path target) throws IOException {
        Optional<Long> copied =
                bucket.read(key(file), file.size(), in -> Files.copy(in, target, StandardCopyOption.REPLACE_EXISTING));
        if (copied.isEmpty()) {
            throw new IOException("the backup is corrupt: " + url(key(file)) + " " + StoredBackup.MISSING);
        }
    }

    /** Deletes the text files of a backup whose manifest is gone, the intent last. */
    void deleteRemainingTexts(String backup) throws IOException {
        for (String text : List.of(BackupText.VERIFIED, BackupText.STATE, INTENT)) {
            bucket.delete(key(backup, text));
        }
    }
}
