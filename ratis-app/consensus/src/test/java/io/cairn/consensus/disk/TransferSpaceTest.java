package io.cairn.consensus.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.DiskWatermarks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransferSpaceTest {
    private static final long MIB = 1 << 20;
    private static final DiskWatermarks MARKS = new DiskWatermarks(1000 * MIB, 500 * MIB, 200 * MIB, 50 * MIB);

    @TempDir
    Path directory;

    private long usable = 1000 * MIB;

    private long available(DiskWatermarks marks) {
        FreeSpace disk = new FreeSpace() {
            @Override
            public long usableBytes() {
                return usable;
            }

            @Override
            public long totalBytes() {
                return 2000 * MIB;
            }
        };
        return new TransferSpace(disk, marks, directory).bytes();
    }

    @Test
    void shouldExcludeSpaceForTheReserveAndForWrites() throws IOException {
        assertEquals((1000 - 250 - 50) * MIB, available(MARKS));
        Files.write(directory.resolve(ReserveFile.NAME), new byte[(int) (20 * MIB)]);
        assertEquals((1000 - 250 - 30) * MIB, available(MARKS), "20 of it are taken already");
        Files.write(directory.resolve(ReserveFile.NAME), new byte[(int) (50 * MIB)]);
        assertEquals((1000 - 250) * MIB, available(MARKS));
    }

    @Test
    void shouldAlwaysExcludeSpaceForStartup() {
        assertEquals(1000 * MIB - StartupSpace.NEEDED_BYTES, available(new DiskWatermarks(0, 0, 0, 0)));
    }

    @Test
    void shouldNeverBeNegative() {
        usable = 100 * MIB;
        assertEquals(0, available(MARKS));
    }

    @Test
    void shouldBeUnlimitedWhenFreeSpaceIsUnknown() {
        usable = FreeSpace.UNKNOWN;
        assertEquals(Long.MAX_VALUE, available(MARKS));
    }
}
