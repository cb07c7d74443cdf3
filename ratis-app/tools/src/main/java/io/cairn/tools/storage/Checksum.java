package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** The size and CRC32C of some content. */
record Checksum(long size, int crc32c) {
    static Checksum of(InputStream content) throws IOException {
        CRC32C sum = new CRC32C();
        long size = new CheckedInputStream(content, sum).transferTo(OutputStream.nullOutputStream());
        return new Checksum(size, (int) sum.getValue());
    }

    static Checksum of(byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return new Checksum(content.length, (int) sum.getValue());
    }

    /** Describes how this size or checksum differs from the file's entry in the manifest; empty if both match. */
    Optional<String> differenceFrom(FileSum file) {
        return sizeProblem(file, size)
                .or(() -> crc32c == file.crc32c()
                        ? Optional.empty()
                        : Optional.of(String.format("has CRC32C %08x, the manifest says %08x", crc32c, file.crc32c())));
    }

    static Optional<String> sizeProblem(FileSum file, long size) {
        return size == file.size()
                ? Optional.empty()
                : Optional.of("has " + size + " bytes, the manifest says " + file.size());
    }
}
