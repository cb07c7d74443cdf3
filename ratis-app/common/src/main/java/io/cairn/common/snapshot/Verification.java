package io.cairn.common.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** Verifies files on disk against a manifest. Thread-safe. */
public final class Verification {
    /**
     * The size of the read buffer. It is large enough to amortize system calls, and small enough to stay in the CPU
     * cache.
     */
    private static final int BUFFER = 256 << 10;

    private Verification() {}

    /** Checks names and sizes without reading any file. */
    public static void shape(Path directory, Manifest manifest) throws IOException {
        shape(directory, manifest, Set.of(Manifest.NAME, Manifest.FILES));
    }

    /**
     * Checks names and sizes without reading any file.
     *
     * @param allowed what may be in the directory, the manifest and {@code files/} included
     * @throws CorruptSnapshotException names the first file that is missing, of another size, or not expected
     */
    public static void shape(Path directory, Manifest manifest, Set<String> allowed) throws IOException {
        noExtra(DurableFiles.names(directory), allowed);
        Path files = directory.resolve(Manifest.FILES);
        for (FileSum file : manifest.files()) {
            size(files, file);
        }
        if (!DurableFiles.exists(files)) {
            throw new CorruptSnapshotException(Manifest.FILES, "is missing");
        }
        noExtra(
                DurableFiles.names(files),
                manifest.files().stream().map(FileSum::name).collect(Collectors.toSet()));
    }

    /** Reads and verifies the manifest and all files. */
    public static void everything(Path directory, Manifest manifest) throws IOException {
        everything(directory, manifest, file -> false, bytes -> {});
    }

    /**
     * @param skipped selects the files whose contents are verified elsewhere
     * @param throttle a callback that receives the size of each read
     */
    public static void everything(Path directory, Manifest manifest, Skipped skipped, LongConsumer throttle)
            throws IOException {
        if (!Manifest.read(directory.resolve(Manifest.NAME)).equals(manifest)) {
            throw new CorruptSnapshotException(Manifest.NAME, "belongs to another snapshot");
        }
        shape(directory, manifest);
        Path files = directory.resolve(Manifest.FILES);
        for (FileSum file : manifest.files()) {
            if (!skipped.includes(file)) {
                compare(file, crc32c(files.resolve(file.name()), throttle));
            }
        }
    }

    /** Selects the files that need not be read. */
    @FunctionalInterface
    public interface Skipped {
        boolean includes(FileSum file) throws IOException;
    }

    /**
     * Reads all files of a directory; files that are not in the manifest are ignored.
     *
     * @throws CorruptSnapshotException names the first file that is missing or differs
     */
    public static void contents(Path files, Manifest manifest) throws IOException {
        for (FileSum file : manifest.files()) {
            file(files, file);
        }
    }

    /**
     * Compares the sizes and checksums of copied files with a manifest; files that are not in the manifest are ignored.
     *
     * @throws CorruptSnapshotException names the first file that is missing or differs
     */
    public static void copied(List<FileSum> copied, Manifest manifest) throws CorruptSnapshotException {
        Map<String, FileSum> byName = copied.stream().collect(Collectors.toMap(FileSum::name, file -> file));
        for (FileSum expected : manifest.files()) {
            FileSum found = byName.get(expected.name());
            if (found == null) {
                throw new CorruptSnapshotException(expected.name(), "is missing");
            }
            compareSize(expected, found.size());
            compare(expected, found.crc32c());
        }
    }

    /** Reads one file of a directory, and compares its size and checksum. */
    public static void file(Path files, FileSum file) throws IOException {
        size(files, file);
        content(files, file);
    }

    static void size(Path files, FileSum file) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = DurableFiles.attributes(files.resolve(file.name()));
        } catch (NoSuchFileException e) {
            throw new CorruptSnapshotException(file.name(), "is missing", e);
        }
        if (!attributes.isRegularFile()) {
            throw new CorruptSnapshotException(file.name(), "is not a plain file");
        }
        compareSize(file, attributes.size());
    }

    private static void compareSize(FileSum file, long size) throws CorruptSnapshotException {
        if (size != file.size()) {
            throw new CorruptSnapshotException(file.name(), "has " + size + " bytes, the manifest says " + file.size());
        }
    }

    private static void content(Path files, FileSum file) throws IOException {
        compare(file, crc32c(files.resolve(file.name())));
    }

    static void compare(FileSum file, int crc32c) throws CorruptSnapshotException {
        if (crc32c != file.crc32c()) {
            throw new CorruptSnapshotException(
                    file.name(), String.format("has CRC32C %08x, the manifest says %08x", crc32c, file.crc32c()));
        }
    }

    private static void noExtra(List<String> found, Set<String> expected) throws CorruptSnapshotException {
        for (String name : found) {
            if (!expected.contains(name)) {
                throw new CorruptSnapshotException(name, "is not in the manifest");
            }
        }
    }

    /** Returns the checksum of the whole file. */
    public static int crc32c(Path file) throws IOException {
        return crc32c(file, bytes -> {});
    }

    /** @param throttle a callback that receives the size of each read */
    private static int crc32c(Path file, LongConsumer throttle) throws IOException {
        CRC32C sum = new CRC32C();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER, channel.size() + 1));
            while (channel.read(buffer) >= 0) {
                throttle.accept(buffer.position());
                sum.update(buffer.flip());
                buffer.clear();
            }
        } catch (IOException e) {
            throw new IOException("reading " + file + ": " + e.getMessage(), e);
        }
        return (int) sum.getValue();
    }
}
