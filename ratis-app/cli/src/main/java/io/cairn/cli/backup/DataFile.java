package io.cairn.cli.backup;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of a backup's database, as its manifest lists it. Different contents almost never have the same {@link #key}.
 *
 * @param name its name in the backup's {@link #DIRECTORY}
 */
record DataFile(String name, long size, int crc32c) {
    static final String DIRECTORY = "files";
    static final String MISSING = "is missing";

    private static final Pattern LINE = Pattern.compile("([0-9a-f]{8}) (\\d{1,18}) ([A-Za-z0-9_-][A-Za-z0-9._-]*)");

    /** Empty for any other line of a manifest. */
    static Optional<DataFile> parse(String line) {
        Matcher parts = LINE.matcher(line);
        return parts.matches()
                ? Optional.of(new DataFile(
                        parts.group(3), Long.parseLong(parts.group(2)), HexFormat.fromHexDigits(parts.group(1))))
                : Optional.empty();
    }

    String key() {
        return HexFormat.of().toHexDigits(crc32c) + "-" + size + "-" + name;
    }

    /** @param stored the size of the stored file; empty if there is none */
    Optional<String> sizeProblem(Optional<Long> stored) {
        return stored.isEmpty()
                ? Optional.of(MISSING)
                : stored.filter(bytes -> bytes != size)
                        .map(bytes -> "has " + bytes + " bytes, the manifest says " + size);
    }

    Path in(Path backup) {
        return backup.resolve(DIRECTORY).resolve(name);
    }
}
