package io.cairn.client.admin;

import io.cairn.api.admin.BackupFile;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Files of earlier backups in the same directory, which a new backup can link instead of receiving them again. */
final class ReusableFiles {
    /** The maximum number of files to offer by name, size and checksum, because the request must fit in one message. */
    private static final int LISTED_MAX = 30_000;

    /**
     * The maximum number of files to offer by number, which takes about one byte each. The limit costs little, because it
     * omits only files of the oldest backups, most of which the peer no longer has.
     */
    private static final int MAX_FILES = 1_200_000;

    private final Map<FileSum, Path> directories = new LinkedHashMap<>();

    private ReusableFiles() {}

    /** Signals that files of earlier backups cannot be reused, because they are corrupt, gone or not the peer's. */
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
                    && !directories.containsKey(file)
                    && Files.isRegularFile(directory.resolve(file.name()), LinkOption.NOFOLLOW_LINKS)) {
                directories.put(file, directory);
            }
        }
    }

    /** Returns the files that the peer need not send. */
    SaveBackupRequest.Builder offer() {
        SaveBackupRequest.Builder request = SaveBackupRequest.newBuilder();
        if (!offersNumbers()) {
            return request.addAllHave(listed());
        }
        long previous = 0;
        for (long number : numbers()) {
            request.addHaveNumbers(number - previous);
            previous = number;
        }
        return request;
    }

    private boolean offersNumbers() {
        return directories.size() > LISTED_MAX;
    }

    private long[] numbers() {
        return directories.keySet().stream()
                .mapToLong(FileSum::number)
                .filter(number -> number > 0)
                .sorted()
                .distinct()
                .toArray();
    }

    /**
     * Returns the files of a manifest that the peer does not send, each with the directory of an earlier backup that has it.
     *
     * @throws CorruptFilesException if an offered number stands for another file, as it does in the backups of another peer
     */
    Map<FileSum, Path> omitted(Manifest manifest, boolean peerKnowsNumbers) throws CorruptFilesException {
        Map<FileSum, Path> omitted = new LinkedHashMap<>();
        long[] numbers = offersNumbers() && peerKnowsNumbers ? numbers() : new long[0];
        for (FileSum file : manifest.files()) {
            Path directory = directories.get(file);
            boolean offered = offersNumbers() ? Arrays.binarySearch(numbers, file.number()) >= 0 : directory != null;
            if (offered && directory == null) {
                throw new CorruptFilesException(directories.keySet().stream()
                        .filter(own -> !manifest.lists(own))
                        .toList());
            }
            if (offered && directory != null) {
                omitted.put(file, directory);
            }
        }
        return omitted;
    }

    private List<BackupFile> listed() {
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
}
