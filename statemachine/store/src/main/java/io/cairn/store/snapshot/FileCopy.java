package io.cairn.store.snapshot;

import io.cairn.common.BackgroundSync;
import io.cairn.common.DurableFiles;
import io.cairn.store.snapshot.Manifest.FileSum;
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
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/** Copies a directory's files to several directories at once, so that each byte is read only once, and checksums them on the way. */
public final class FileCopy {
    /** Large enough to amortize system calls, small enough to stay in cache. */
    private static final int BUFFER_BYTES = 512 << 10;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final List<Path> targets;
    private final LongConsumer progress;
    private long copied;

    private FileCopy(List<Path> targets, LongConsumer progress) {
        this.targets = targets;
        this.progress = progress;
    }

    /**
     * Copies and syncs the files. The copies share nothing on disk, so that damage to one cannot affect the others.
     *
     * @param targets existing directories that have none of the files
     * @param progress a callback that receives the number of bytes that were read so far
     * @return the size and the checksum of what was copied, for each file
     */
    public static List<FileSum> copy(Path source, List<Path> targets, LongConsumer progress) throws IOException {
        FileCopy copy = new FileCopy(targets, progress);
        List<FileSum> files = new ArrayList<>();
        try (BackgroundSync syncs = new BackgroundSync()) {
            for (String name : DurableFiles.names(source)) {
                files.add(copy.file(source, name));
                for (Path target : targets) {
                    syncs.sync(target.resolve(name));
                }
            }
            syncs.await();
        }
        for (Path target : targets) {
            DurableFiles.sync(target);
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
            progress.accept(copied);
        }
        return (int) sum.getValue();
    }
}
