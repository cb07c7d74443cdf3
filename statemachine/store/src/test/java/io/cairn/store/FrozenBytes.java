package io.cairn.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A block of a file that pins an encoding.
 *
 * @param lines what the bytes mean
 */
public record FrozenBytes(String hex, List<String> lines) {
    public static List<FrozenBytes> read(String resource) throws IOException {
        try (InputStream in = FrozenBytes.class.getResourceAsStream(resource)) {
            return Arrays.stream(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\\R\\R"))
                    .filter(block -> !block.startsWith("#"))
                    .map(block -> block.lines().map(String::strip).toList())
                    .map(lines -> new FrozenBytes(lines.get(0), lines.subList(1, lines.size())))
                    .toList();
        }
    }

    public byte[] bytes() {
        return HexFormat.of().parseHex(hex);
    }
}
