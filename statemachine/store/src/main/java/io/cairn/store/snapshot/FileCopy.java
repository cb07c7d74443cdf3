package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Copies a directory's files to several directories in one pass, so that each byte is read only once, and checksums
 * them on the way.
 */
public final class FileCopy {
    /** Receives the progress of a copy, on the copying thread. */
    public interface Listener {
        Listener NONE = new Listener() {};

        /** Reports the number of bytes that were read so far. */
        default void progress(long bytes) {}

        /** Reports a copy that is complete, but not synced. */
        default void written(Path file) throws IOException {}
    }

    /**
     * The size of the copy buffer. It is large enough to amortize system calls, and small enough to stay in the CPU
     * cache.
     */
    private static final int BUFFER_BYTES = 512 << 10;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final List<Path> targets;
    private final Listener listener;
    private long copied;

    private FileCopy(List<Path> targets, Listener listener) {
        this.targets = targets;
        this.listener = listener;
    }

    /**
     * Copies the files without syncing them. The copies share nothing on disk, so that corruption of one copy cannot
     * affect the others.
     *
     * @param targets existing directories that have none of the files
     * @return the size and the checksum of what was copied, for each file
     */
    public static List<FileSum> copy(Path source, List<Path> targets, Listener listener) throws IOException {
        FileCopy copy = new FileCopy(targets, listener);
        List<FileSum> files = new ArrayList<>();
        for (String name : DurableFiles.names(source)) {
            files.add(copy.file(source, name));
            for (Path target : targets) {
                listener.written(target.resolve(name));
            }
        }
        return files;
    }

    private FileSum file(Path source, String name) throws IOException {
        List<FileChannel> outputs = new ArrayList<>();
        try (FileChannel input = FileChannel.open(source.resolve(name))) {
            // The copies get the permissions of the original, which may keep other users out.
            FileAttribute<?> permissions = PosixFilePermissions.asFileAttribute(ownerWritable(source.resolve(name)));
            for (Path target : targets) {
                outputs.add(FileChannel.open(
                        target.resolve(name),
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        permissions));
            }
            int checksum = transfer(input, outputs);
            return new FileSum(name, input.position(), checksum);
        } finally {
            for (FileChannel output : outputs) {
                output.close();
            }
        }
    }

    private static Set<PosixFilePermission> ownerWritable(Path file) throws IOException {
        Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(file));
        permissions.add(PosixFilePermission.OWNER_WRITE);
        return permissions;
    }

    private int transfer(FileChannel input, List<FileChannel> outputs) throws IOException {
        CRC32C sum = new CRC32C();
        while (input.read(buffer.clear()) >= 0) {
            sum.update(buffer.flip());
            for (FileChannel output : outputs) {
                for (buffer.rewind(); buffer.hasRemaining(); ) {
                    output.write(buffer);
                }
            }
            copied += buffer.limit();
            listener.progress(copied);
        }
        return (int) sum.getValue();
    }
}
