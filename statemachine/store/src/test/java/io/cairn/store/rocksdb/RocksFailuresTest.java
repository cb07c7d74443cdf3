package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.engine.Database;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksFailuresTest {
    @TempDir
    private Path directory;

    @Test
    void shouldTreatAWrongManifestNumberAsCorruption() throws IOException {
        Database.open(directory, StoreOptions.DEFAULTS, true).release();
        Path current = directory.resolve("CURRENT");
        Files.writeString(current, Files.readString(current).replace("MANIFEST-0", "MANIFEST-2"));
        FaultException fault =
                assertThrows(FaultException.class, () -> Database.open(directory, StoreOptions.DEFAULTS, false));
        assertTrue(fault.isCorruption());
    }

    @Test
    void shouldTreatADeletedCurrentFileAsCorruption() throws IOException {
        Database.open(directory, StoreOptions.DEFAULTS, true).release();
        Files.delete(directory.resolve("CURRENT"));
        FaultException fault =
                assertThrows(FaultException.class, () -> Database.open(directory, StoreOptions.DEFAULTS, false));
        assertTrue(fault.isCorruption());
    }

    @Test
    void shouldNotTreatAStoreThatCannotBeCreatedAsCorrupt() {
        assertThrows(
                IOException.class,
                () -> Database.open(directory.resolve("missing/store"), StoreOptions.DEFAULTS, true));
    }

    @Test
    void shouldNotTreatALockedStoreAsCorrupt() throws IOException {
        Database first = Database.open(directory, StoreOptions.DEFAULTS, true);
        assertThrows(IOException.class, () -> Database.open(directory, StoreOptions.DEFAULTS, false));
        first.release();
    }
}
