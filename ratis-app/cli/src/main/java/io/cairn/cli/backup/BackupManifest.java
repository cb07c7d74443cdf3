package io.cairn.cli.backup;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * What a backup consists of, and which cluster it is of.
 *
 * @param index of an entry that it includes
 */
record BackupManifest(long clusterId, long index, Instant created, List<DataFile> files) {
    private static final String FORMAT = "1";

    /** Empty unless the text is a complete manifest in a known format: unlisted files would be mistaken for unused. */
    static Optional<BackupManifest> of(BackupText text) {
        List<DataFile> files = text.lines().stream()
                .map(DataFile::parse)
                .flatMap(Optional::stream)
                .toList();
        boolean complete = text.value("cairn-checkpoint").equals(Optional.of(FORMAT))
                && text.value("files").equals(Optional.of(Integer.toString(files.size())));
        return text.value("cluster")
                .filter(id -> complete && id.matches("[0-9a-f]{16}"))
                .map(id -> new BackupManifest(
                        HexFormat.fromHexDigitsToLong(id),
                        text.number("index").orElse(0L),
                        text.time("created").orElse(Instant.EPOCH),
                        files));
    }

    static Optional<BackupManifest> decode(byte[] bytes) {
        return BackupText.decode(bytes).flatMap(BackupManifest::of);
    }

    long bytes() {
        return files.stream().mapToLong(DataFile::size).sum();
    }
}
