package io.cairn.tools.undo;

import io.cairn.client.KeyValue;
import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.tools.ToolException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;

/**
 * The differences that a command is about to take back, in a local file. With them, a run can be finished after a
 * compaction or an interruption. The file exists only when it is complete; it holds each key before and after.
 */
record SavedPlan(Path file) {
    private static final String DIRECTORY = "cairn-revert";

    /** @param command equal for runs that may continue each other */
    static SavedPlan of(Path staging, String command) {
        UUID digest = UUID.nameUUIDFromBytes(command.getBytes(StandardCharsets.UTF_8));
        return new SavedPlan(staging.resolve(DIRECTORY).resolve(digest.toString()));
    }

    /** Creates the directory of plans. Others must neither read the values there nor supply a plan. */
    static Path createDirectory(Path staging) throws IOException {
        try {
            // This fails if it belongs to another user.
            return Files.setPosixFilePermissions(
                    Files.createDirectories(staging.resolve(DIRECTORY)), PosixFilePermissions.fromString("rwx------"));
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot write to " + ToolException.describe(e) + "; choose another directory with --staging", e);
        }
    }

    /** An empty file, which is deleted also if the user interrupts this process. */
    static Path temporaryFile(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, null, null);
        file.toFile().deleteOnExit();
        return file;
    }

    boolean exists() {
        return Files.exists(file);
    }

    Instant saved() throws IOException {
        return Files.getLastModifiedTime(file).toInstant().truncatedTo(ChronoUnit.SECONDS);
    }

    void save(KeyDiff.Source differences) throws IOException, InterruptedException {
        Path partial = temporaryFile(DurableFiles.parent(file));
        try {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
                differences.sendTo(diff -> {
                    KeyFile.write(diff.before(), out);
                    KeyFile.write(withoutValue(diff.after()), out);
                });
            }
            DurableFiles.sync(partial);
            DurableFiles.rename(partial, file);
            DurableFiles.sync(DurableFiles.parent(file));
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private static KeyValue withoutValue(KeyValue kv) {
        return new KeyValue(kv.key(), Bytes.EMPTY, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
    }

    /** The values after are empty. */
    void sendTo(KeyDiff.Sink sink) throws IOException, InterruptedException {
        try (KeyFile keys = new KeyFile(file)) {
            while (keys.peek() != null) {
                sink.accept(new KeyDiff(keys.take(), keys.take()));
            }
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }
}
