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
 * The differences that a command is about to revert, saved in a local file so that a run can be finished after a
 * compaction or an interruption. The file exists only when it is complete. It holds each key's state before and after
 * the change.
 */
record SavedPlan(Path file) {
    private static final String DIRECTORY = "cairn-revert";

    /** @param command text that identifies the revert; runs with the same text may resume each other */
    static SavedPlan of(Path staging, String command) {
        UUID digest = UUID.nameUUIDFromBytes(command.getBytes(StandardCharsets.UTF_8));
        return new SavedPlan(staging.resolve(DIRECTORY).resolve(digest.toString()));
    }

    /** Creates the directory of plans. Other users must not be able to read the values there or supply a plan. */
    static Path createDirectory(Path staging) throws IOException {
        try {
            // Setting the permissions fails if the directory belongs to another user.
            return Files.setPosixFilePermissions(
                    Files.createDirectories(staging.resolve(DIRECTORY)), PosixFilePermissions.fromString("rwx------"));
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot write to " + ToolException.describe(e) + "; choose another directory with --staging", e);
        }
    }

    /** Creates an empty file that is deleted when this process exits, even if the user interrupts it. */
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

    /** Sends the saved differences to the sink. Their "after" states have empty values. */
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
