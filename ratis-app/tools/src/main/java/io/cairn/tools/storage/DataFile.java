package io.cairn.tools.storage;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A file of a backup's database, as its manifest lists it. Different contents almost never have the same {@link #key}.
 *
 * @param name the file name in the backup's {@link #DIRECTORY}
 */
record DataFile(String name, long size, int crc32c) {
    static final String DIRECTORY = "files";
    static final String MISSING = "is missing";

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
