package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.store.Fixture;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableScrubTest {
    /** The size of a table's footer. The test skips the footer, because its padding has no checksum. */
    private static final int FOOTER_BYTES = 53;

    /** The distance between corrupted bytes. Every block with its trailer is longer, so no block is missed. */
    private static final int STEP = 11;

    @TempDir
    private Path directory;

    private List<Path> tables() throws IOException {
        return DurableFiles.list(Inspection.live(directory)).stream()
                .filter(Generations::isTable)
                .toList();
    }

    private static void fill(Fixture peer) {
        for (int i = 0; i < 20; i++) {
            peer.apply(Fixture.put("key" + i, "value" + i));
        }
        peer.store.tables().defragment(RewriteBudget.UNLIMITED);
    }

    /**
     * The fixture's tables have partitioned indexes and filters, and all their blocks are cached before a bit is
     * flipped.
     */
    @Test
    @Tag("thorough")
    void shouldFindAFlippedBitInAnyBlockOfAnOpenStore() throws IOException {
        try (Fixture peer = new Fixture(directory)) {
            fill(peer);
            peer.all();
            peer.hash(0);
            List<String> missed = new ArrayList<>();
            for (Path table : tables()) {
                byte[] good = Files.readAllBytes(table);
                for (int at = 0; at < good.length - FOOTER_BYTES; at += STEP) {
                    byte[] bad = good.clone();
                    bad[at] ^= 4;
                    Files.write(table, bad);
                    try {
                        peer.store.verify();
                        missed.add(table.getFileName() + " at " + at + " of " + good.length);
                    } catch (FaultException found) {
                        assertTrue(found.isCorruption(), found.getMessage());
                    }
                }
                Files.write(table, good);
            }
            assertEquals(List.of(), missed);
            peer.store.verify();
        }
    }

    @Test
    void shouldDistinguishAMissingTableFromOneThatWasCompacted() throws IOException {
        try (Fixture peer = new Fixture(directory)) {
            fill(peer);
            AtomicBoolean first = new AtomicBoolean(true);
            List<Path> before = tables();
            peer.store.tables().verify(bytes -> {
                if (first.getAndSet(false)) {
                    fill(peer);
                }
            });
            assertFalse(tables().containsAll(before));

            peer.store.tables().defragment(RewriteBudget.UNLIMITED);
            Files.delete(tables().get(tables().size() - 1));
            assertTrue(assertThrows(FaultException.class, peer.store::verify).isCorruption());
        }
    }

    /** A socket is readable but cannot be opened, like a table when the process is out of file descriptors. */
    @Test
    void shouldNotTreatATableThatCannotBeOpenedAsCorrupt() throws IOException {
        try (Fixture peer = new Fixture(directory);
                SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            fill(peer);
            Path file = directory.resolve("s");
            socket.bind(UnixDomainSocketAddress.of(file));
            DurableFiles.rename(file, tables().get(tables().size() - 1));
            assertThrows(UncheckedIOException.class, peer.store::verify);
        }
    }
}
