package io.cairn.common.snapshot;

import io.cairn.common.snapshot.Manifest.FileSum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Encodes a manifest as lines of text that an operator can read. The last line is the CRC32C of all preceding lines.
 */
final class ManifestText {
    private static final String MAGIC = "cairn-checkpoint ";
    private static final HexFormat HEX = HexFormat.of();

    private final String[] lines;
    private int next;

    private ManifestText(String[] lines) {
        this.lines = lines;
    }

    static byte[] encode(Manifest manifest) {
        SnapshotInfo info = manifest.info();
        StringBuilder text = new StringBuilder(String.join(
                "\n",
                MAGIC + Manifest.FORMAT,
                "term " + info.term(),
                "index " + info.index(),
                "revision " + info.revision(),
                "created " + info.createdMillis(),
                "cluster " + HEX.toHexDigits(info.clusterId()),
                "files " + manifest.files().size()));
        manifest.files().forEach(file -> append(text, file));
        return CheckedText.encode(List.of(text.toString()));
    }

    private static void append(StringBuilder text, FileSum file) {
        text.append('\n').append(HEX.toHexDigits(file.crc32c()));
        text.append(' ').append(file.size()).append(' ').append(file.name());
    }

    static Manifest decode(byte[] bytes) throws CorruptSnapshotException {
        if (bytes.length > Manifest.MAX_BYTES) {
            throw corrupt(bytes.length + " bytes, at most " + Manifest.MAX_BYTES);
        }
        Manifest manifest = parse(CheckedText.decode(Manifest.NAME, bytes));
        if (!Arrays.equals(bytes, encode(manifest))) {
            throw corrupt("is not in canonical form");
        }
        return manifest;
    }

    private static Manifest parse(List<String> lines) throws CorruptSnapshotException {
        ManifestText text = new ManifestText(lines.toArray(String[]::new));
        try {
            int format = Integer.parseInt(text.line(MAGIC));
            if (format != Manifest.FORMAT) {
                throw corrupt("has format " + format + ", this version reads " + Manifest.FORMAT);
            }
            return new Manifest(text.info(), text.files());
        } catch (IllegalArgumentException e) {
            throw new CorruptSnapshotException(Manifest.NAME, "line " + text.next + ": " + e.getMessage(), e);
        }
    }

    private SnapshotInfo info() {
        long term = Long.parseLong(line("term "));
        long index = Long.parseLong(line("index "));
        long revision = Long.parseLong(line("revision "));
        long created = Long.parseLong(line("created "));
        return new SnapshotInfo(term, index, revision, created, HexFormat.fromHexDigitsToLong(line("cluster ")));
    }

    private List<FileSum> files() {
        int count = Integer.parseInt(line("files "));
        if (count != lines.length - next) {
            throw new IllegalArgumentException(count + " files, but " + (lines.length - next) + " lines of them");
        }
        List<FileSum> files = new ArrayList<>(count);
        while (next < lines.length) {
            String[] fields = line("").split(" ", 3);
            if (fields.length != 3) {
                throw new IllegalArgumentException("not a checksum, a size and a name");
            }
            files.add(new FileSum(fields[2], Long.parseLong(fields[1]), HexFormat.fromHexDigits(fields[0])));
        }
        return files;
    }

    /** Returns the next line without its required prefix. */
    private String line(String prefix) {
        if (next == lines.length) {
            throw new IllegalArgumentException("nothing more, expected '" + prefix + "'");
        }
        String line = lines[next++];
        if (!line.startsWith(prefix)) {
            throw new IllegalArgumentException("expected '" + prefix + "'");
        }
        return line.substring(prefix.length());
    }

    private static CorruptSnapshotException corrupt(String reason) {
        return new CorruptSnapshotException(Manifest.NAME, reason);
    }
}
