package io.cairn.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.FaultException;
import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointsTest {
    /** The offset of a record's length in RocksDB's log format, plus one for its high byte. */
    private static final int LENGTH_HIGH_BYTE = 5;

    @TempDir
    private Path directory;

    @Test
    void shouldRejectACopyOfADamagedManifest() throws IOException {
        try (Fixture peer = new Fixture(directory.resolve("store"))) {
            putAndFlush(peer);

            assertRejected(peer, Files.size(manifest()) - 1);

            assertTrue(assertThrows(FaultException.class, () -> Inspection.verify(directory.resolve("damaged")))
                    .isDamage());
        }
    }

    /** RocksDB takes a record that seems to reach beyond the end of the file for a torn write, and ignores the rest. */
    @Test
    void shouldRejectACopyThatOpensAtAnEarlierState() throws IOException {
        try (Fixture peer = new Fixture(directory.resolve("store"))) {
            long nextRecord = Files.size(manifest());
            putAndFlush(peer);

            String message = assertRejected(peer, nextRecord + LENGTH_HIGH_BYTE);

            assertTrue(message.contains("a copy opens at entry"), message);
        }
    }

    private void putAndFlush(Fixture peer) throws IOException {
        peer.apply(Fixture.put("key", "value"));
        Path files = directory.resolve("checkpoint" + peer.index);
        peer.store.writeCheckpoint(files);
        assertEquals(peer.store.lastEntry(), Inspection.of(files).state().lastEntry());
    }

    private String assertRejected(Fixture peer, long flippedByte) throws IOException {
        // In place, since a compaction may append to the file meanwhile.
        try (RandomAccessFile file = new RandomAccessFile(manifest().toFile(), "rw")) {
            file.seek(flippedByte);
            int old = file.read();
            file.seek(flippedByte);
            file.write(old ^ 0x40);
        }
        FaultException found =
                assertThrows(FaultException.class, () -> peer.store.writeCheckpoint(directory.resolve("damaged")));
        assertTrue(found.isDamage(), found.getMessage());
        return String.valueOf(found.getMessage());
    }

    private Path manifest() throws IOException {
        Path live = Inspection.live(directory.resolve("store"));
        return live.resolve(Files.readString(live.resolve("CURRENT")).strip());
    }
}
