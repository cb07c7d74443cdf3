package io.cairn.client.admin;

import io.cairn.api.admin.BackupFile;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Files of earlier backups in the same directory, which a new backup can link instead of receiving them again. */
final class ReusableFiles {
    /** A manifest line with a file's checksum, size and name; see docs/reference/backup-format.md. */
    private static final Pattern LINE = Pattern.compile("([0-9a-f]{8}) (\\d{1,18}) ([A-Za-z0-9_-][A-Za-z0-9._-]*)");

    private static final int BUFFER = 256 << 10;

    /**
     * Bounds the list of files, which must fit in one message. Little is lost, because few files of older backups are
     * still in use.
     */
    private static final int MAX_FILES = 50_000;

    private final Map<BackupFile, Path> paths = new LinkedHashMap<>();

    private ReusableFiles() {}

    /** Signals that files of earlier backups no longer match their manifests, or are gone. */
    static final class DamagedFilesException extends Exception {
        private static final long serialVersionUID = 1L;
        private final transient List<BackupFile> files;

        private DamagedFilesException(List<BackupFile> files) {
            super(files.get(0).getName());
            this.files = files;
        }

        List<BackupFile> files() {
            return files;
        }
    }

    /** Lists files, newest backups first. Skips backups that cannot be read. */
    static ReusableFiles in(Path root) throws IOException {
        ReusableFiles files = new ReusableFiles();
        DurableFiles.list(root).stream()
                .filter(p -> !String.valueOf(p.getFileName()).startsWith("."))
                .filter(p -> Files.isRegularFile(p.resolve(BackupWriter.MANIFEST)))
                .sorted((a, b) -> b.compareTo(a))
                .forEach(files::learn);
        return files;
    }

    private void learn(Path backup) {
        List<String> lines;
        try {
            lines = Files.readAllLines(backup.resolve(BackupWriter.MANIFEST), StandardCharsets.ISO_8859_1);
        } catch (IOException | UncheckedIOException unreadable) {
            return;
        }
        for (String line : lines) {
            Matcher parts = LINE.matcher(line);
            if (parts.matches() && paths.size() < MAX_FILES) {
                learn(backup, parts);
            }
        }
    }

    private void learn(Path backup, Matcher parts) {
        BackupFile file = BackupFile.newBuilder()
                .setName(parts.group(3))
                .setSize(Long.parseLong(parts.group(2)))
                .setCrc32C(HexFormat.fromHexDigits(parts.group(1)))
                .build();
        Path path = backup.resolve(BackupWriter.FILES).resolve(file.getName());
        if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            paths.putIfAbsent(file, path);
        }
    }

    List<BackupFile> files() {
        return new ArrayList<>(paths.keySet());
    }

    void forget(BackupFile file) {
        paths.remove(file);
    }

    boolean has(BackupFile file) {
        return paths.containsKey(file);
    }

    /**
     * Links a file without reading it, because the peer disconnects a client that pauses for long. {@link #check} must
     * follow.
     */
    void link(BackupFile file, Path target) throws IOException, DamagedFilesException {
        try {
            Files.createLink(target, Objects.requireNonNull(paths.get(file)));
        } catch (NoSuchFileException deletedMeanwhile) {
            throw new DamagedFilesException(List.of(file));
        }
    }

    /**
     * Verifies the files that were linked into this directory, so that damage does not spread from backup to backup.
     */
    static void check(Path directory, List<BackupFile> linked) throws DamagedFilesException {
        List<BackupFile> damaged = linked.stream()
                .filter(file -> !isIntact(directory.resolve(file.getName()), file))
                .toList();
        if (!damaged.isEmpty()) {
            throw new DamagedFilesException(damaged);
        }
    }

    private static boolean isIntact(Path path, BackupFile file) {
        try {
            return Files.size(path) == file.getSize() && crc32c(path) == file.getCrc32C();
        } catch (IOException badSector) {
            return false;
        }
    }

    private static int crc32c(Path file) throws IOException {
        CRC32C sum = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (channel.read(buffer) >= 0) {
                sum.update(buffer.flip());
                buffer.clear();
            }
        }
        return (int) sum.getValue();
    }
}
