package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCopyTest {
    @TempDir
    Path directory;

    @Test
    void shouldMakeIndependentCopiesFromOneRead() throws IOException {
        byte[] content = new byte[(1 << 20) + 1];
        new Random(1).nextBytes(content);
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.write(source.resolve("table"), content);
        List<Path> targets =
                List.of(Files.createDirectory(directory.resolve("a")), Files.createDirectory(directory.resolve("b")));
        AtomicLong read = new AtomicLong();

        List<FileSum> sums = FileCopy.copy(source, targets, new FileCopy.Listener() {
            @Override
            public void progress(long bytes) {
                read.set(bytes);
            }
        });

        CRC32C sum = new CRC32C();
        sum.update(content);
        assertEquals(List.of(new FileSum("table", content.length, (int) sum.getValue())), sums);
        assertEquals(content.length, read.get());
        for (Path target : targets) {
            assertArrayEquals(content, Files.readAllBytes(target.resolve("table")));
            assertEquals(1, Files.getAttribute(target.resolve("table"), "unix:nlink"));
        }
    }
}
