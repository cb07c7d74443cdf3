package io.cairn.store;

import static io.cairn.store.Fixture.delete;
import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.keys.Range;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests opening a store, writing checkpoints, installing snapshots, and closing databases. */
class LifecycleTest {
    private static final Range ALL = Range.of(KeyRange.all());

    @TempDir
    Path directory;

    private static List<String> values(View view) {
        return ((Outcome.Range) view.range(ALL))
                .kvs().stream().map(kv -> kv.value().toString()).toList();
    }

    @Test
    void shouldNeverInstallWhatIsNotAhead() throws Exception {
        try (Fixture fixture = new Fixture(directory.resolve("store"))) {
            fixture.apply(put("k", "old"));
            fixture.store.writeCheckpoint(directory.resolve("same"));
            assertFalse(fixture.store.install(directory.resolve("same")));
            fixture.apply(put("k", "new"));
            assertFalse(fixture.store.install(directory.resolve("same")));
            try (View view = fixture.store.view()) {
                assertEquals(List.of("new"), values(view));
                assertEquals(fixture.store.lastEntry(), view.lastEntry());
            }
        }
    }

    @Test
    void shouldInstallWhatIsAheadAndKeepOldViewsAlive() throws Exception {
        Path checkpoint = directory.resolve("checkpoint");
        long hash;
        EntryId ahead;
        try (Fixture leader = new Fixture(directory.resolve("leader"))) {
            leader.apply(put("k", "1"), put("k", "2"));
            leader.apply(put("k", "3"));
            leader.store.writeCheckpoint(checkpoint);
            hash = leader.hash(0);
            ahead = leader.store.lastEntry();
        }
        Path own = directory.resolve("follower");
        try (Fixture follower = new Fixture(own)) {
            follower.apply(put("k", "0"));
            View old = follower.store.view();
            assertTrue(follower.store.install(checkpoint));
            assertEquals(ahead, follower.store.lastEntry());
            assertEquals(ahead, follower.store.status().lastEntry());
            assertEquals(hash, follower.hash(0));
            assertEquals(List.of("0"), values(old));
            assertTrue(Files.exists(own.resolve("live-1")), "the old view still needs it");
            old.close();
            assertFalse(Files.exists(own.resolve("live-1")));
            assertThrows(IllegalStateException.class, () -> old.range(ALL));
        }
        assertTrue(Files.exists(checkpoint), "the caller's to delete");
        try (Fixture follower = new Fixture(own)) {
            assertEquals(hash, follower.hash(0));
        }
    }

    @Test
    void shouldRemoveWhatACrashedInstallLeftBehind() throws Exception {
        Path own = directory.resolve("store");
        try (Fixture fixture = new Fixture(own)) {
            fixture.apply(put("k", "v"));
            fixture.store.writeCheckpoint(own.resolve("live-2"));
        }
        try (Fixture fixture = new Fixture(own)) {
            assertEquals(1, fixture.all().size());
            assertFalse(Files.exists(own.resolve("live-2")));
        }
    }

    @Test
    void shouldKeepTheDatabaseOpenForViewsBeyondClose() throws Exception {
        Fixture fixture = new Fixture(directory);
        fixture.apply(put("k", "v"));
        View view = fixture.store.view();
        fixture.close();
        assertEquals(List.of("v"), values(view));
        view.close();
        assertThrows(IllegalStateException.class, () -> fixture.store.view());
    }

    @Test
    void shouldNotOpenTwice() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            assertThrows(IOException.class, () -> Store.open(directory, StoreOptions.DEFAULTS));
            fixture.apply(put("k", "v"));
        }
    }

    @Test
    void shouldNotStartEmptyOverLostFiles() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(put("k", "v"));
        }
        Path pointer = directory.resolve("GENERATION");
        String generation = Files.readString(pointer);
        Files.delete(pointer);
        assertThrows(FaultException.class, () -> Store.open(directory, StoreOptions.DEFAULTS));
        Files.writeString(pointer, generation);
        Files.delete(directory.resolve("live-1").resolve("CURRENT"));
        assertThrows(FaultException.class, () -> Store.open(directory, StoreOptions.DEFAULTS));
        DurableFiles.delete(directory.resolve("live-1"));
        assertThrows(FaultException.class, () -> Store.open(directory, StoreOptions.DEFAULTS));
    }

    /**
     * A flipped bit that yields a non-ASCII byte must also count as corruption. If it were reported as an I/O error,
     * the peer would never repair its store.
     */
    @Test
    void shouldTreatEveryFlippedBitOfThePointerAsCorruption() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(put("k", "v"));
        }
        Path pointer = directory.resolve("GENERATION");
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            byte[] bytes = "1\n".getBytes(StandardCharsets.US_ASCII);
            bytes[0] ^= (byte) (1 << bit);
            Files.write(pointer, bytes);
            FaultException fault =
                    assertThrows(FaultException.class, () -> Store.open(directory, StoreOptions.DEFAULTS));
            assertTrue(fault.isCorruption(), fault::getMessage);
        }
    }

    @Test
    void shouldReadAPositionWithoutTouchingTheFiles() throws Exception {
        Path checkpoint = directory.resolve("checkpoint");
        try (Fixture fixture = new Fixture(directory.resolve("store"))) {
            fixture.apply(put("k", "v"));
            fixture.store.writeCheckpoint(checkpoint);
            List<Path> before = DurableFiles.list(checkpoint);
            assertEquals(
                    fixture.store.lastEntry(), Inspection.of(checkpoint).state().lastEntry());
            assertEquals(before, DurableFiles.list(checkpoint));
        }
        assertThrows(
                IOException.class,
                () -> Inspection.of(directory.resolve("nothing")).state().lastEntry());
    }

    @Test
    void shouldAdvanceWithoutWriting() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            EntryId written = fixture.store.lastEntry();
            fixture.store.advance(new EntryId(2, 50));
            fixture.store.advance(new EntryId(1, 40));
            assertEquals(new EntryId(2, 50), fixture.store.status().lastEntry());
            assertEquals(written, fixture.store.lastEntry());
            try (View view = fixture.store.view()) {
                assertEquals(new EntryId(2, 50), view.lastEntry());
            }
        }
    }

    @Test
    void shouldServeOldViewsFromBeforeACollection() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(put("k", "1"));
            fixture.apply(put("k", "2"));
            fixture.apply(delete("k"));
            try (View old = fixture.store.view()) {
                assertTrue(fixture.compactedAndCollected(4) > 0);
                Range past = new Range(
                        KeyRange.single(Bytes.utf8("k")),
                        0,
                        2,
                        Range.Order.NONE,
                        Range.Target.KEY,
                        false,
                        false,
                        0,
                        0,
                        0,
                        0);
                assertEquals(1, ((Outcome.Range) old.range(past)).count());
                assertEquals(new Outcome.Rejected(4, Outcome.Reason.COMPACTED), fixture.range(past));
            }
            assertEquals(0, fixture.store.tables().collectGarbage(10));
            assertTrue(fixture.store.tables().bytes() > 0);
        }
    }

    /**
     * The store must not overstate its size. For example, 125 MiB of values must not fill a quota of 256 MiB, and an
     * empty store must not count as 2 MB.
     */
    @Test
    void shouldCountEachValueOnce() throws Exception {
        int written = 4_000_000;
        try (Fixture fixture = new Fixture(directory.resolve("store"))) {
            fixture.apply(put("k", "v"));
            assertTrue(
                    fixture.store.tables().bytes() < 32 << 10,
                    "one key counts " + fixture.store.tables().bytes());
            Random random = new Random(1);
            byte[] noise = new byte[7_500];
            for (int i = 0; i < 400; i++) {
                random.nextBytes(noise);
                fixture.apply(put("k" + i, Base64.getEncoder().encodeToString(noise)));
            }
            assertEquals(written, fixture.store.tables().bytes(), 0.1 * written, "in memory");
            fixture.store.writeCheckpoint(directory.resolve("flushed"));
            assertEquals(written, fixture.store.tables().bytes(), 0.1 * written, "in files");
            assertEquals(written, fixture.store.tables().bytesOnDisk(), 0.2 * written);
        }
    }
}
