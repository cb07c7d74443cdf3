package io.cairn.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The file operations on which safety after a power loss depends. A new name, whether created or renamed, is durable
 * only once its directory is synced. Callers sync the directory themselves, since one sync often covers several
 * changes.
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Fsyncs a file, or the entries of a directory. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Creates or overwrites a file and fsyncs it. An existing file keeps its permissions. */
    public static void write(Path file, byte[] bytes) throws IOException {
        write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    /** Like {@link #write(Path, byte[])}, but fails if the file exists. */
    public static void writeNew(Path file, byte[] bytes) throws IOException {
        write(file, bytes, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static void write(Path file, byte[] bytes, OpenOption... options) throws IOException {
        try (FileChannel channel = FileChannel.open(file, options)) {
            ByteBuffer remaining = ByteBuffer.wrap(bytes);
            while (remaining.hasRemaining()) {
                channel.write(remaining);
            }
            channel.force(true);
        }
    }

    /**
     * Replaces a file so that it has either the old or the new contents, even after a power loss.
     *
     * @param suffix the suffix that forms the name of the temporary file, which a crash may leave behind
     */
    public static void replace(Path file, String suffix, byte[] bytes) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + suffix);
        write(temporary, bytes);
        rename(temporary, file);
    }

    /** Renames atomically, replacing a file at the target. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Shortens a file and fsyncs it. */
    public static void truncate(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
            channel.force(true);
        }
    }

    /** Creates a directory and its missing parents, and syncs the parent of each of these directories. */
    public static void createDirectories(Path directory) throws IOException {
        Path parent = parent(directory);
        if (!exists(parent)) {
            createDirectories(parent);
        }
        if (!exists(directory)) {
            Files.createDirectory(directory);
        }
        sync(parent);
    }

    /** Deletes a file or a directory tree, if it exists. Does not follow symbolic links, and does not sync. */
    public static void delete(Path root) throws IOException {
        if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : list(root)) {
                delete(entry);
            }
        }
        if (exists(root)) {
            Files.delete(root);
        }
    }

    /** Returns the absolute path of the directory that contains {@code path}. A root is its own parent. */
    public static Path parent(Path path) {
        Path absolute = path.toAbsolutePath();
        return Objects.requireNonNullElse(absolute.getParent(), absolute);
    }

    /** Returns the entries of a directory, sorted. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Returns the file names in a directory, sorted. */
    public static List<String> names(Path directory) throws IOException {
        return list(directory).stream()
                .map(entry -> String.valueOf(entry.getFileName()))
                .toList();
    }

    /** Returns the total size of the files directly in a directory, or 0 if it does not exist. */
    public static long totalSize(Path directory) throws IOException {
        long total = 0;
        if (Files.isDirectory(directory)) {
            for (Path file : list(directory)) {
                total += Files.size(file);
            }
        }
        return total;
    }

    /** Returns whether the path exists. Does not follow a symbolic link. */
    public static boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Reads the attributes of a file. Does not follow a symbolic link. */
    public static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether both paths exist, and are links to the same file. */
    public static boolean areLinked(Path one, Path other) throws IOException {
        try {
            return Files.isSameFile(one, other);
        } catch (NoSuchFileException missing) {
            return false;
        }
    }
}
