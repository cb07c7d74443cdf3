package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.store.Fixture;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveFilesTest {
    @TempDir
    private Path directory;

    private Fixture peer;

    @BeforeEach
    void open() throws IOException {
        peer = new Fixture(directory.resolve("store"));
        peer.apply(Fixture.put("key", "value"));
        peer.store.tables().defragment(RewriteBudget.UNLIMITED);
    }

    @AfterEach
    void close() {
        peer.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MANIFEST-", "OPTIONS-", ".sst"})
    void shouldFindADeletedFile(String kind) throws IOException {
        Path file = newest(kind);
        Files.delete(file);
        assertCorrupt(file.getFileName() + " is missing");
    }

    @Test
    void shouldFindADeletedDirectoryWhenTheFlushFails() throws IOException {
        peer.apply(Fixture.put("key", "unflushed"));
        DurableFiles.delete(directory.resolve("store"));
        assertCorrupt("is missing");
    }

    @Test
    void shouldFindATruncatedManifest() throws IOException {
        Files.write(newest("MANIFEST-"), new byte[0]);
        assertCorrupt("is truncated");
    }

    /** A directory can be opened but not read, like a file on a bad sector. */
    @Test
    void shouldFindAnUnreadableManifest() throws IOException {
        Path manifest = newest("MANIFEST-");
        Files.delete(manifest);
        Files.createDirectory(manifest);
        assertCorrupt("cannot be read");
    }

    @Test
    void shouldNotTreatAnUnusableTargetAsCorruption() {
        assertThrows(IOException.class, () -> peer.store.writeCheckpoint(directory.resolve("missing/checkpoint")));
    }

    private Path newest(String kind) throws IOException {
        return DurableFiles.list(Inspection.live(directory.resolve("store"))).stream()
                .filter(file -> file.getFileName().toString().contains(kind))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private void assertCorrupt(String reason) {
        FaultException found =
                assertThrows(FaultException.class, () -> peer.store.writeCheckpoint(directory.resolve("checkpoint")));
        assertTrue(found.isCorruption() && found.getMessage().contains(reason), found.getMessage());
    }
}
