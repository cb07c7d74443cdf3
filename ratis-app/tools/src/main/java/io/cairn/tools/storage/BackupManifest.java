package io.cairn.tools.storage;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.SnapshotInfo;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The files of a backup, and the cluster that it belongs to.
 *
 * @param index the index of a Raft entry that the backup includes
 */
public record BackupManifest(long clusterId, long index, Instant created, List<DataFile> files) {

    /**
     * Decodes a manifest. Returns empty unless the manifest is complete and in a known format, because files that are
     * not listed would be mistaken for unused files.
     */
    static Optional<BackupManifest> decode(byte[] bytes) {
        try {
            return Optional.of(of(Manifest.decode(bytes)));
        } catch (CorruptSnapshotException e) {
            return Optional.empty();
        }
    }

    private static BackupManifest of(Manifest manifest) {
        SnapshotInfo info = manifest.info();
        return new BackupManifest(
                info.clusterId(),
                info.index(),
                Instant.ofEpochMilli(info.createdMillis()),
                manifest.files().stream()
                        .map(file -> new DataFile(file.name(), file.size(), file.crc32c()))
                        .toList());
    }

    public long bytes() {
        return files.stream().mapToLong(DataFile::size).sum();
    }
}
