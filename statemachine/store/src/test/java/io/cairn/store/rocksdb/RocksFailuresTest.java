package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.engine.Database;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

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

    /** A socket is readable but cannot be opened, like a table when the process is out of file descriptors. */
    @Test
    void shouldNotTreatAReadThatCannotOpenATableAsCorruption() throws IOException {
        Path table = directory.resolve("1.sst");
        try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(table));
            assertFalse(RocksFailures.reading(failureToOpen(table)).isCorruption());
        }
    }

    @Test
    void shouldTreatAReadOfAMissingTableAsCorruption() throws IOException {
        Path table = directory.resolve("1.sst");
        assertTrue(RocksFailures.reading(failureToOpen(table)).isCorruption());
    }

    private RocksDBException failureToOpen(Path table) throws IOException {
        // Opening a database loads the native library.
        Database.open(directory.resolve("store"), StoreOptions.DEFAULTS, true).release();
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            return assertThrows(RocksDBException.class, () -> reader.open(table.toString()));
        }
    }
}
