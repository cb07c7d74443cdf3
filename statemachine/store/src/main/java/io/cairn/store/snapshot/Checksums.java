package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.rocksdb.Generations;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Computes file checksums. An earlier snapshot's checksum is reused only for the same file on disk: RocksDB reuses
 * file numbers after the store is opened from other files, so a name does not identify the content.
 *
 * @param fromSource the checksums that the caller has already computed, by file name
 */
record Checksums(List<Snapshot> earlier, Map<String, Integer> fromSource) {
    /**
     * Returns the checksums of a checkpoint's files, sorted by name. New files are fsynced first.
     *
     * @param linked the checksums of the links that the directory had before, sorted by name
     */
    List<FileSum> syncAndChecksum(Checkpoint checkpoint, List<FileSum> linked) throws IOException {
        List<FileSum> files = new ArrayList<>();
        Iterator<FileSum> known = linked.iterator();
        for (String name : checkpoint.untouched()) {
            FileSum file = known.next();
            while (!file.name().equals(name)) {
                file = known.next();
            }
            files.add(file);
        }
        for (String name :
                checkpoint.origin() == null ? DurableFiles.names(checkpoint.directory()) : checkpoint.touched()) {
            files.add(of(checkpoint.directory().resolve(name), name));
        }
        files.sort(Comparator.comparing(FileSum::name));
        return files;
    }

    private FileSum of(Path path, String name) throws IOException {
        BasicFileAttributes attributes = DurableFiles.attributes(path);
        if (!attributes.isRegularFile()) {
            throw new IOException(path + " is not a plain file");
        }
        for (Snapshot snapshot : earlier) {
            FileSum listed = snapshot.manifest().file(name);
            if (listed != null && isUnchanged(snapshot, listed, attributes)) {
                return listed;
            }
        }
        Integer checksum = Generations.isImmutable(name) ? fromSource.get(name) : null;
        if (checksum != null) {
            return new FileSum(name, attributes.size(), checksum);
        }
        DurableFiles.sync(path);
        return new FileSum(name, attributes.size(), Verification.crc32c(path));
    }

    /** The earlier snapshot still links its file, so the inode cannot have been reused. */
    private static boolean isUnchanged(Snapshot snapshot, FileSum listed, BasicFileAttributes now) throws IOException {
        try {
            BasicFileAttributes manifest =
                    DurableFiles.attributes(snapshot.directory().resolve(Manifest.NAME));
            return now.fileKey() != null
                    && now.fileKey()
                            .equals(DurableFiles.attributes(listed.in(snapshot.directory()))
                                    .fileKey())
                    && now.size() == listed.size()
                    // The checksum is stale if the file was modified after it was computed.
                    && now.lastModifiedTime().compareTo(manifest.lastModifiedTime()) < 0;
        } catch (NoSuchFileException e) {
            return false; // The snapshot is corrupt, so nothing is reused, but a new snapshot can still be created.
        }
    }
}
