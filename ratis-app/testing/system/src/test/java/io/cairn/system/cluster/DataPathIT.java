package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataPathIT {
    @Test
    void shouldKeepAllItsFilesInADirectoryWithACommaInItsName(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("Doe, Jane");
        try (LocalPeer peer = LocalPeer.initialMembers(1, data).get(0);
                Stream<Path> made = Files.list(directory)) {
            peer.client().put("k", "v");
            assertEquals(List.of(data), made.toList());
            assertEquals(List.of(), peer.stops());
        }
    }
}
