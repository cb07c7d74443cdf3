package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PreallocationTest {
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final byte[] WRITTEN = {1, 2, 3};

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void shouldAddZerosAfterWhatIsWritten(int entriesBefore) throws IOException {
        Files.write(directory.resolve("log_0-" + (entriesBefore - 1)), new byte[SEGMENT_BYTES]);
        Path open = Files.write(directory.resolve("log_inprogress_" + entriesBefore), WRITTEN);

        new Preallocation(new RaftLogFiles(directory), SEGMENT_BYTES).extendOpenSegment();

        assertArrayEquals(Arrays.copyOf(WRITTEN, SEGMENT_BYTES), Files.readAllBytes(open));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void shouldNotCutOffAnEntryThatIsLargerThanASegment(int entriesBefore) throws IOException {
        Files.write(directory.resolve("log_0-" + (entriesBefore - 1)), new byte[SEGMENT_BYTES]);
        Path open = Files.write(directory.resolve("log_inprogress_" + entriesBefore), new byte[2 * SEGMENT_BYTES]);

        new Preallocation(new RaftLogFiles(directory), SEGMENT_BYTES).extendOpenSegment();

        assertEquals(2 * SEGMENT_BYTES, Files.size(open));
    }
}
