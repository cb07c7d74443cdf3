package io.cairn.tools.storage;

import io.cairn.client.admin.Backups;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Backups in a local directory, which share files by hard links. */
public record DirectoryBackups(Path root) implements BackupStore {
    /** The temporary names that Cairn gives to files and directories while it saves, verifies or deletes them. */
    static final Pattern TEMPORARY = Pattern.compile(
            "\\.saving-\\d+--?\\d+(-abandoned)?|\\.deleting-(\\d{19}_|\\.saving-|\\.cairn-scratch-|\\.deleting-).*\\d|\\.cairn-scratch-.+");

    private static final Set<String> PARTS =
            Set.of(BackupText.MANIFEST, BackupText.STATE, BackupText.VERIFIED, Manifest.FILES);

    @Override
    public String location() {
        return root.toString();
    }

    @Override
    public List<StoredBackup> list() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no directory " + root);
        }
        List<StoredBackup> backups = new ArrayList<>();
        for (Path entry : DurableFiles.list(root)) {
            if (isBackup(entry)) {
                StoredBackup backup = StoredBackup.read(name(entry), new DirectoryParts(entry));
                backups.add(backup.withProblem(foreignFile(backup).map(file -> file + ": is not in the manifest")));
            }
        }
        return backups;
    }

    public static String name(Path entry) {
        return String.valueOf(entry.getFileName());
    }

    /**
     * Returns whether a directory entry is a backup. Files named {@code manifest} or {@code state} are common, so a
     * renamed backup is recognized only if it has all its parts. A directory with the name of a backup also counts if
     * it is inaccessible, because a restore would otherwise silently choose an older backup.
     */
    private static boolean isBackup(Path entry) {
        Stream<Path> parts =
                Stream.of(BackupText.MANIFEST, BackupText.STATE, Manifest.FILES).map(entry::resolve);
        return BackupName.parse(name(entry)).isPresent()
                ? !Files.isRegularFile(entry) && !parts.allMatch(Files::notExists)
                : parts.allMatch(Files::exists) && !name(entry).startsWith(".");
    }

    /** Finds a file in the backup's directory that is not part of the backup. A restore rejects such a backup. */
    private Optional<String> foreignFile(StoredBackup backup) {
        Path directory = root.resolve(backup.name());
        Set<Path> own = new HashSet<>(Set.of(directory));
        PARTS.forEach(part -> own.add(directory.resolve(part)));
        backup.files().forEach(file -> own.add(file.in(directory)));
        Predicate<Path> mayBeListed = path -> backup.manifest().isEmpty()
                && directory.resolve(Manifest.FILES).equals(path.getParent())
                && Files.isRegularFile(path);
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> !own.contains(path) && !mayBeListed.test(path))
                    .map(path -> directory.relativize(path).toString())
                    .findFirst();
        } catch (IOException | UncheckedIOException goneOrUnreadable) {
            // The error can be ignored. The listing already reports the parts of such a backup as missing or
            // unreadable, and an attempt to delete the backup would fail with the same error.
            return Optional.empty();
        }
    }

    private record DirectoryParts(Path backup) implements StoredBackup.Parts {
        @Override
        public Optional<byte[]> text(String name) throws UnreadableFileException {
            return read(backup.resolve(name), BackupText.BYTES_MAX);
        }

        @Override
        public Optional<Long> size(FileSum file) {
            return attributes(file.in(backup)).map(BasicFileAttributes::size);
        }
    }

    private static Optional<BasicFileAttributes> attributes(Path file) {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    private Path path(StoredBackup backup, FileSum file) {
        return file.in(root.resolve(backup.name()));
    }

    @Override
    public Object copyOf(StoredBackup backup, FileSum file) {
        Path path = path(backup, file);
        return List.of(file, attributes(path).map(BasicFileAttributes::fileKey).orElse(path));
    }

    @Override
    public Optional<String> check(StoredBackup backup, FileSum file) {
        try (InputStream in = Files.newInputStream(path(backup, file))) {
            return Checksum.of(in).differenceFrom(file);
        } catch (NoSuchFileException e) {
            return Optional.of(StoredBackup.MISSING);
        } catch (IOException e) {
            return Optional.ofNullable(new UnreadableFileException(e).getMessage());
        }
    }

    @Override
    public void record(StoredBackup backup, ScrubRecord scrubRecord) throws IOException {
        replace(root.resolve(backup.name()).resolve(BackupText.VERIFIED), writeTemporary(scrubRecord.encode()));
    }

    /** Writes and syncs a temporary file that only its owner can read. */
    private Path writeTemporary(byte[] content) throws IOException {
        Path file = Files.createFile(
                temporary(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            DurableFiles.write(file, content);
            return file;
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    @Override
    public Path stage(Path staging) throws IOException {
        return Files.createDirectories(root, StagingDirectory.OWNER_ONLY);
    }

    @Override
    public Added add(Path backup, Consumer<String> steps) throws IOException {
        List<StoredBackup> others = new ArrayList<>(list());
        Optional<StoredBackup> added = BackupStore.named(others, DirectoryBackups.name(backup));
        if (added.isPresent()) {
            others.remove(added.get());
            Collections.reverse(others);
            for (FileSum file : added.get().files()) {
                List<StoredBackup> sharing = others.stream()
                        .filter(other -> other.manifest()
                                .filter(manifest -> manifest.lists(file))
                                .isPresent())
                        .toList();
                repair(sharing, file, added.get(), steps);
            }
        }
        return new Added(backup.toString(), 0, 0);
    }

    /**
     * Repairs corrupt copies of a file in other backups. A new backup links to the copy in the newest other backup,
     * unless that copy is corrupt. In that case the peer has sent the file again, and all backups that share the
     * corrupt copy are linked to the new copy.
     *
     * @param sharing the other backups that list the file, newest first
     */
    private void repair(List<StoredBackup> sharing, FileSum file, StoredBackup added, Consumer<String> steps)
            throws IOException {
        Set<Object> corrupt = new HashSet<>();
        Object intact = copyOf(added, file);
        for (StoredBackup other : sharing) {
            Object copy = copyOf(other, file);
            boolean suspect = other.equals(sharing.get(0)) || other.problem().isPresent();
            if (!copy.equals(intact)
                    && (corrupt.contains(copy) || suspect && check(other, file).isPresent())) {
                corrupt.add(copy);
                relink(other, file, added);
                steps.accept("repaired " + file.in(root.resolve(other.name())) + ", which was corrupt");
            }
        }
    }

    @Override
    public void scan(String directory, String after, Visitor visitor) throws IOException {
        List<String> names;
        try {
            names = DurableFiles.names(root.resolve(directory));
        } catch (NoSuchFileException | NotDirectoryException absent) {
            return;
        }
        for (String name : names) {
            if (name.compareTo(after) > 0 && !visitor.visit(name)) {
                return;
            }
        }
    }

    @Override
    public Optional<byte[]> read(String path, int bytesMax) throws UnreadableFileException {
        return read(root.resolve(path), bytesMax);
    }

    private static Optional<byte[]> read(Path file, int bytesMax) throws UnreadableFileException {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(in.readNBytes(bytesMax));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UnreadableFileException(e);
        }
    }

    @Override
    public void write(String path, byte[] content) throws IOException {
        Path file = root.resolve(path);
        Path directory = DurableFiles.parent(file);
        Path next = writeTemporary(content);
        try {
            if (!Files.isDirectory(directory)) {
                DurableFiles.createDirectories(directory);
            }
            DurableFiles.rename(next, file);
        } finally {
            Files.deleteIfExists(next);
        }
        DurableFiles.sync(directory);
    }

    @Override
    public void deleteFile(String path) throws IOException {
        Files.deleteIfExists(root.resolve(path));
    }

    /** Replaces a file of a backup with a link to the intact copy in another backup. */
    private void relink(StoredBackup backup, FileSum file, StoredBackup source) throws IOException {
        replace(path(backup, file), Files.createLink(temporary(), path(source, file)));
    }

    private Path temporary() {
        return root.resolve(".saving-" + ProcessHandle.current().pid() + "-" + System.nanoTime());
    }

    private static void replace(Path file, Path next) throws IOException {
        try {
            DurableFiles.rename(next, file);
        } catch (NoSuchFileException deletedMeanwhile) {
            return;
        } finally {
            Files.deleteIfExists(next);
        }
    }

    @Override
    public boolean delete(StoredBackup backup, Consumer<String> steps) throws IOException {
        Path directory = root.resolve(backup.name());
        Optional<String> obstacle = Files.isSymbolicLink(directory)
                ? Optional.of("it is a symbolic link, which Cairn did not create")
                : foreignFile(backup)
                        .map(file -> "it holds " + file + ", which Cairn did not create; move it elsewhere");
        if (obstacle.isPresent()) {
            steps.accept("did not delete " + directory + ": " + obstacle.get());
            return false;
        }
        if (!Files.isReadable(directory) && Files.exists(directory)) {
            // A deletion begins with a rename, which would succeed and hide the backup.
            throw new AccessDeniedException(directory.toString());
        }
        Backups.delete(directory);
        steps.accept("deleted " + directory);
        return true;
    }

    /** Deletes old temporary directories. They hold no backup, so they are deleted whichever cluster they belong to. */
    @Override
    public boolean deleteLeftovers(Set<Long> clusterIds, Consumer<String> steps) throws IOException {
        // Use the file system's clock, since the limit is compared with file times.
        Path probe = Files.createFile(temporary());
        Instant limit = Files.getLastModifiedTime(probe).toInstant().minus(ABANDONED_AFTER);
        Files.delete(probe);
        for (Path entry : DurableFiles.list(root)) {
            if (TEMPORARY.matcher(name(entry)).matches() && isOlder(entry, limit)) {
                Backups.delete(entry);
                steps.accept("deleted " + entry + ", left by an interrupted backup command");
            }
        }
        return true;
    }

    /**
     * Returns whether the entry is a directory older than the limit. Files are excluded, because a temporary hard link
     * has the modification time of the file that it links to.
     */
    private static boolean isOlder(Path entry, Instant limit) {
        return attributes(entry)
                .filter(found -> found.isDirectory()
                        && found.lastModifiedTime().toInstant().isBefore(limit))
                .isPresent();
    }

    @Override
    public void close() {}
}
