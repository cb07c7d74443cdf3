package io.cairn.cli.backup;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A text file of a backup: lines of a key, a space and a value, then a line with their checksum. See
 * docs/backup-format.md. Lines with unknown keys are kept, and a key may repeat.
 *
 * @param lines without the checksum
 */
record BackupText(List<String> lines) {
    static final String MANIFEST = "manifest";
    static final String STATE = "state";
    static final String VERIFIED = "verified";

    /** The largest manifest that a peer writes. More is not read, so the checksum of a larger file does not match. */
    static final int BYTES_MAX = 8 << 20;

    static final BackupText EMPTY = new BackupText(List.of());

    private static final String SUM = "crc32c ";

    BackupText {
        lines = List.copyOf(lines);
    }

    /** Empty if the checksum does not match. */
    static Optional<BackupText> decode(byte[] bytes) {
        List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        BackupText text = new BackupText(lines.subList(0, Math.max(0, lines.size() - 1)));
        return Arrays.equals(bytes, text.encode()) ? Optional.of(text) : Optional.empty();
    }

    byte[] encode() {
        String body = String.join("\n", lines) + "\n";
        int sum = Checksum.of(body.getBytes(StandardCharsets.UTF_8)).crc32c();
        return (body + SUM + HexFormat.of().toHexDigits(sum) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The values of all lines with this key, in order. */
    List<String> values(String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }

    /** The value of the first line with this key. */
    Optional<String> value(String key) {
        return values(key).stream().findFirst();
    }

    /** Empty unless the value is a number without a sign. */
    Optional<Long> number(String key) {
        return value(key).filter(digits -> digits.matches("\\d{1,18}")).map(Long::parseLong);
    }

    /** A value in milliseconds since 1970. */
    Optional<Instant> time(String key) {
        return number(key).map(Instant::ofEpochMilli);
    }
}
