package io.cairn.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class LossyDiskIT {
    private static final int MEBIBYTES = 16;

    @RegisterExtension
    final LossyDisks disks = new LossyDisks();

    @TempDir
    Path directory;

    /** The disk must not stay full when power is cut before the fill file's deletion is synced. */
    @Test
    void shouldHaveFreeSpaceAgainAfterAPowerLoss() throws IOException {
        LossyDisk disk = disks.on(directory.resolve("disk"));
        disk.fill();
        disk.sync();
        disk.empty();
        disk.cut();
        disk.powerOn();

        byte[] content = new byte[MEBIBYTES << 20];
        Path file = Files.write(disk.directory().resolve("file"), content);
        assertEquals(content.length, Files.size(file));
    }
}
