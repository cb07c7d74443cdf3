package io.cairn.client.admin;

import io.cairn.api.admin.BackupFile;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Files of earlier backups in the same directory, which a new backup can link instead of receiving them again. */
final class ReusableFiles {
    /**
     * The maximum number of files to offer for reuse, because the list must fit in one message. The limit costs little,
     * because it omits only files of the oldest backups, most of which the peer no longer has.
     */
    private static final int MAX_FILES = 50_000;

    private final Map<FileSum, Path> directories = new LinkedHashMap<>();

    private ReusableFiles() {}

    /** Signals that files of earlier backups no longer match their manifests, or are gone. */
    static final class CorruptFilesException extends Exception {
        private static final long serialVersionUID = 1L;
        private final transient List<FileSum> files;

        CorruptFilesException(List<FileSum> files) {
            super(files.get(0).name());
            this.files = files;
        }

        List<FileSum> files() {
            return files;
        }
    }

    /** Lists files, newest backups first. Skips backups whose manifest cannot be read. */
    static ReusableFiles in(Path root) throws IOException {
        ReusableFiles files = new ReusableFiles();
        DurableFiles.list(root).stream()
                .filter(p -> !String.valueOf(p.getFileName()).startsWith("."))
                .filter(p -> Files.isRegularFile(p.resolve(Manifest.NAME)))
                .sorted((a, b) -> b.compareTo(a))
                .forEach(files::learn);
        return files;
    }

    private void learn(Path backup) {
        Manifest manifest;
        try {
            manifest = Manifest.read(backup.resolve(Manifest.NAME));
        } catch (IOException unreadable) {
            return;
        }
        Path directory = backup.resolve(Manifest.FILES);
        for (FileSum file : manifest.files()) {
            if (directories.size() < MAX_FILES
                    && Files.isRegularFile(directory.resolve(file.name()), LinkOption.NOFOLLOW_LINKS)) {
                directories.putIfAbsent(file, directory);
            }
        }
    }

    /** Returns the files that the peer need not send. */
    List<BackupFile> offer() {
        return directories.keySet().stream()
                .map(file -> BackupFile.newBuilder()
                        .setName(file.name())
                        .setSize(file.size())
                        .setCrc32C(file.crc32c())
                        .build())
                .toList();
    }

    void forget(FileSum file) {
        directories.remove(file);
    }

    /** Returns the directory of an earlier backup that has this file, or null if no backup has it. */
    @Nullable
    Path directoryOf(FileSum file) {
        return directories.get(file);
    }
}
