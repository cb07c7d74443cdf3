package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.rocksdb.Generations;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes file checksums. An earlier snapshot's checksum is reused only for the same file on disk: RocksDB reuses
 * file numbers after the store is opened from other files, so a name does not identify the content.
 */
final class Checksums {

    /**
     * The checksums of the files in earlier snapshots, keyed by device and inode. The earlier snapshots still link
     * these files, so the inode cannot have been reused.
     */
    private final Map<Object, FileSum> known = new HashMap<>();

    private final Map<String, Integer> fromSource;

    private Checksums(Map<String, Integer> fromSource) {
        this.fromSource = fromSource;
    }

    /**
     *
     * @param fromSource the checksums that the caller has already computed, by file name
     */
    static Checksums of(List<Snapshot> earlier, Map<String, Integer> fromSource) throws IOException {
        Checksums sums = new Checksums(fromSource);
        for (Snapshot snapshot : earlier) {
            sums.learn(snapshot);
        }
        return sums;
    }

    private void learn(Snapshot snapshot) throws IOException {
        Path manifestFile = snapshot.directory().resolve(Manifest.NAME);
        if (!DurableFiles.exists(manifestFile)) {
            return; // The snapshot is corrupt, so nothing is reused, but a new snapshot can still be created.
        }
        BasicFileAttributes manifest = DurableFiles.attributes(manifestFile);
        for (FileSum file : snapshot.manifest().files()) {
            Path path = snapshot.files().resolve(file.name());
            if (!DurableFiles.exists(path)) {
                continue;
            }
            BasicFileAttributes now = DurableFiles.attributes(path);
            // The checksum is stale if the file was modified after it was computed.
            boolean unchanged = now.lastModifiedTime().compareTo(manifest.lastModifiedTime()) < 0;
            if (now.fileKey() != null && now.size() == file.size() && unchanged) {
                known.put(now.fileKey(), file);
            }
        }
    }

    /** Returns the checksums of a directory's files, sorted by name. New files are fsynced first. */
    List<FileSum> syncAndChecksum(Path directory) throws IOException {
        List<FileSum> files = new ArrayList<>();

        for (String name : DurableFiles.names(directory)) {
            Path path = directory.resolve(name);
            BasicFileAttributes attributes = DurableFiles.attributes(path);
            if (!attributes.isRegularFile()) {
                throw new IOException(path + " is not a plain file");
            }
            FileSum same = known.get(attributes.fileKey());
            Integer checksum = Generations.isImmutable(name) ? fromSource.get(name) : null;
            if (same != null) {
                files.add(new FileSum(name, same.size(), same.crc32c()));
            } else if (checksum != null) {
                files.add(new FileSum(name, attributes.size(), checksum));
            } else {
                DurableFiles.sync(path);
                files.add(new FileSum(name, attributes.size(), Verification.crc32c(path)));
            }
        }
        return files;
    }
}
