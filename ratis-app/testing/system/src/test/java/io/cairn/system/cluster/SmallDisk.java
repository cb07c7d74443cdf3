package io.cairn.system.cluster;

import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An in-memory file system, mounted for a data directory, that the test can fill. Requires root. */
final class SmallDisk implements AutoCloseable {
    private static final int BLOCK = 256 << 10;

    private final Path directory;

    private SmallDisk(Path directory) {
        this.directory = directory;
    }

    /** Null when it cannot be mounted. */
    static SmallDisk mount(Path directory, String size) throws IOException {
        Files.createDirectories(directory);
        return Shell.tryRun("mount -t tmpfs -o size=" + size + " cairn-test " + directory)
                        .succeeded()
                ? new SmallDisk(directory)
                : null;
    }

    private Path file() {
        return directory.resolve("full");
    }

    /** Fills the currently free space except for {@code leave} bytes; space freed meanwhile stays free. */
    void fill(long leave) {
        long left = directory.toFile().getUsableSpace() - leave;
        ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
        try (FileChannel out = FileChannel.open(
                file(), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
            while (left > 0) {
                zeros.clear().limit((int) Math.min(left, BLOCK));
                left -= out.write(zeros);
            }
        } catch (IOException full) {
            // Something else used the remaining space first.
            return;
        }
    }

    /** Frees all the space that was filled. */
    void free() {
        try {
            Files.deleteIfExists(file());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** No process may still be using the disk. */
    @Override
    public void close() {
        Shell.run("umount " + directory);
    }
}
