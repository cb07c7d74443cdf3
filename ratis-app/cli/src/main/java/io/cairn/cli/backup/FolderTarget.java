package io.cairn.cli.backup;

import io.cairn.client.admin.Backups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Backups in a local folder, which share files by hard links. */
final class FolderTarget implements BackupTarget {
    /** Marker file, written once a backup has been opened and its hash matched. */
    private static final String VERIFIED = "verified";

    /** Longer than any backup takes, so older leftovers come from a killed process. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** Name prefixes of the temporary folders used to save, verify or delete backups. */
    private static final List<String> UNFINISHED = List.of(".saving-", ".deleting-", ".cairn-scratch-");

    private final Path root;

    /** @param root created if missing */
    FolderTarget(Path root) throws IOException {
        this.root = Files.createDirectories(root.toAbsolutePath().normalize(), StagingFolder.ONLY_MINE);
    }

    @Override
    public Path folder() {
        return root;
    }

    @Override
    public Added add(Path backup) {
        return new Added(backup.toString(), 0, 0);
    }

    @Override
    public List<BackupName> good() throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.filter(entry -> Files.exists(entry.resolve(VERIFIED)))
                    .map(entry -> BackupName.parse(String.valueOf(entry.getFileName())))
                    .flatMap(Optional::stream)
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void delete(List<BackupName> backups) throws IOException {
        for (BackupName backup : backups) {
            Backups.delete(root.resolve(backup.text()));
        }
        deleteAbandoned();
    }

    /** Includes backups whose process was killed before verifying them. */
    private void deleteAbandoned() throws IOException {
        // Use the file system's clock, since the limit is compared with file times.
        Path probe = Files.createTempFile(root, UNFINISHED.get(0), "");
        Instant limit = Files.getLastModifiedTime(probe).toInstant().minus(ABANDONED_AFTER);
        Files.delete(probe);
        List<Path> abandoned;
        try (Stream<Path> entries = Files.list(root)) {
            abandoned = entries.filter(FolderTarget::isUnfinished).toList();
        }
        for (Path folder : abandoned) {
            FileTime modified = Files.getLastModifiedTime(folder);
            if (modified.toInstant().isBefore(limit)) {
                Backups.delete(folder);
            }
        }
    }

    private static boolean isUnfinished(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return Files.isDirectory(entry)
                && (UNFINISHED.stream().anyMatch(name::startsWith)
                        || BackupName.parse(name).isPresent() && !Files.exists(entry.resolve(VERIFIED)));
    }

    @Override
    public void close() {}
}
