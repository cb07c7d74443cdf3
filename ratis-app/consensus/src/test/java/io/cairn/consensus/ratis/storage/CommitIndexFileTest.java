package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitIndexFileTest {
    @TempDir
    Path directory;

    private void raise(long index) throws IOException {
        try (CommitIndexFile file = CommitIndexFile.open(directory)) {
            file.raise(index);
        }
    }

    @Test
    void shouldNeverGoBack() throws IOException {
        assertEquals(0, CommitIndexFile.read(directory));
        raise(22);
        raise(2);
        assertEquals(22, CommitIndexFile.read(directory));
    }

    /** A wrong index could apply entries that were never committed. */
    @Test
    void shouldKnowNoIndexAfterAnyFlippedBit() throws IOException {
        raise(22);
        Path file = directory.resolve(CommitIndexFile.NAME);
        byte[] right = Files.readAllBytes(file);
        for (int bit = 0; bit < right.length * Byte.SIZE; bit++) {
            byte[] wrong = right.clone();
            wrong[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Files.write(file, wrong);
            assertEquals(0, CommitIndexFile.read(directory), "bit " + bit);
        }
    }
}
