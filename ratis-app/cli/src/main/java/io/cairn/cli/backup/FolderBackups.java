package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Backups in a local folder, which share files by hard links. */
final class FolderBackups implements BackupStore {
    private final Path root;

    FolderBackups(Path root) {
        this.root = root;
    }

    @Override
    public List<StoredBackup> list() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no folder " + root);
        }
        List<StoredBackup> backups = new ArrayList<>();
        try (Stream<Path> entries = Files.list(root)) {
            for (Path entry : entries.filter(FolderBackups::isBackup).sorted().toList()) {
                backups.add(StoredBackup.read(String.valueOf(entry.getFileName()), new FolderParts(entry)));
            }
        }
        return backups;
    }

    private static boolean isBackup(Path entry) {
        return !String.valueOf(entry.getFileName()).startsWith(".")
                && (Files.exists(entry.resolve(BackupText.MANIFEST)) || Files.exists(entry.resolve(BackupText.STATE)));
    }

    private record FolderParts(Path backup) implements StoredBackup.Parts {
        @Override
        public Optional<byte[]> text(String name) throws IOException {
            Path file = backup.resolve(name);
            return Files.isRegularFile(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
        }

        @Override
        public Optional<Long> size(DataFile file) throws IOException {
            Path path = file.in(backup);
            return Files.isRegularFile(path) ? Optional.of(Files.size(path)) : Optional.empty();
        }
    }

    @Override
    public void close() {}
}
