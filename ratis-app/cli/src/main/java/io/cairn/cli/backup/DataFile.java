package io.cairn.cli.backup;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of a backup's database, as its manifest lists it. Different contents almost never have the same {@link #key}.
 *
 * @param name its name in the backup's {@link #FOLDER}
 */
record DataFile(String name, long size, int crc32c) {
    static final String FOLDER = "files";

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

    Path in(Path backup) {
        return backup.resolve(FOLDER).resolve(name);
    }
}
