package io.cairn.tools.storage;

import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A text file of a backup: lines of a key, a space and a value, then a line with their checksum. See
 * docs/reference/backup-format.md. Lines with unknown keys are kept, and a key may repeat.
 *
 * @param lines the lines, without the checksum line
 */
public record BackupText(List<String> lines) {
    static final String MANIFEST = "manifest";
    static final String STATE = "state";
    static final String VERIFIED = "verified";

    /**
     * The size of the largest manifest that a peer writes. Reading stops at this size, so a larger file fails its
     * checksum.
     */
    static final int BYTES_MAX = Manifest.MAX_BYTES;

    static final BackupText EMPTY = new BackupText(List.of());

    public BackupText {
        lines = List.copyOf(lines);
    }

    /** Decodes a text file; empty if its checksum does not match. */
    static Optional<BackupText> decode(byte[] bytes) {
        try {
            return Optional.of(new BackupText(CheckedText.decode("", bytes)));
        } catch (CorruptSnapshotException e) {
            return Optional.empty();
        }
    }

    byte[] encode() {
        return CheckedText.encode(lines);
    }

    /** Returns the values of all lines with this key, in order. */
    public List<String> values(String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }

    /** Returns the value of the first line with this key. */
    public Optional<String> value(String key) {
        return values(key).stream().findFirst();
    }

    /** The value for a key as a number; empty unless the value is an unsigned number. */
    Optional<Long> number(String key) {
        return value(key).filter(digits -> digits.matches("\\d{1,18}")).map(Long::parseLong);
    }

    /** The value for a key as a time, which is stored in milliseconds since the epoch. */
    Optional<Instant> time(String key) {
        return number(key).map(Instant::ofEpochMilli);
    }

    /** Returns whether this is the state of a backup that is labelled as stale. */
    boolean isStale() {
        return value("stale").isPresent();
    }

    /** Warns if the path is the directory of a backup that is labelled as stale. */
    public static void warnIfStale(Path backup, ToolListener listener) throws IOException {
        Path state = backup.resolve(STATE);
        if (Files.isRegularFile(state)
                && decode(Files.readAllBytes(state)).filter(BackupText::isStale).isPresent()) {
            listener.warn(backup.getFileName()
                    + " is stale: it was saved with --allow-stale, and may lack writes that had been"
                    + " acknowledged by then");
        }
    }
}
