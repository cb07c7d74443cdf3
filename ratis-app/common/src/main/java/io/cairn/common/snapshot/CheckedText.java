package io.cairn.common.snapshot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/** A text file of {@code name value} lines, whose last line is the checksum of all preceding lines. */
public final class CheckedText {
    private static final String SUM = "crc32c ";

    /** The largest file that {@link #read} accepts. It is far above the size of any valid file. */
    private static final int MAX_BYTES = 16 << 10;

    private CheckedText() {}

    public static byte[] encode(List<String> lines) {
        String body = String.join("\n", lines) + "\n";
        return (body + SUM + sum(body) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Verifies the checksum and parses the lines.
     *
     * @param name the name of the file, for error messages
     * @param prefixes the expected prefixes of the first lines, in order
     * @return the rest of each of these lines, then any further lines in full
     */
    public static List<String> decode(String name, byte[] bytes, String... prefixes) throws CorruptSnapshotException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int end = text.lastIndexOf('\n' + SUM) + 1;
        if (end == 0) {
            throw new CorruptSnapshotException(name, "is truncated: no checksum at its end");
        }
        if (!text.substring(end).equals(SUM + sum(text.substring(0, end)) + "\n")) {
            throw new CorruptSnapshotException(name, "its checksum does not match");
        }
        String[] lines = text.substring(0, end).split("\n");
        List<String> values = new ArrayList<>();
        for (int i = 0; i < prefixes.length; i++) {
            if (i >= lines.length || !lines[i].startsWith(prefixes[i])) {
                throw new CorruptSnapshotException(name, "has no line '" + prefixes[i] + "' where it should be");
            }
            values.add(lines[i].substring(prefixes[i].length()));
        }
        values.addAll(List.of(lines).subList(prefixes.length, lines.length));
        return values;
    }

    public static byte[] read(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new CorruptSnapshotException(name, "is larger than " + MAX_BYTES + " bytes");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new CorruptSnapshotException(name, "is missing", e);
        }
    }

    private static String sum(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
