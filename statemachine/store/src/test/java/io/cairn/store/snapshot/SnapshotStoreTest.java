package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.SnapshotStore.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests creating, reading and quarantining snapshots. A failed creation must leave no files behind. */
final class SnapshotStoreTest {
    @TempDir
    Path parent;

    private Path dir;
    private SnapshotStore snapshots;

    @BeforeEach
    void open() throws IOException {
        dir = parent.resolve("a/snapshots");
        snapshots = SnapshotStore.open(dir, 2);
    }

    @Test
    void shouldListNewestFirst() throws Exception {
        assertNull(snapshots.newest());
        Snapshot first = Samples.create(snapshots, 3, 99);
        Snapshot second = Samples.create(snapshots, 4, 1000);
        assertEquals(List.of(second, first), snapshots.list());
        assertSame(snapshots.list(), snapshots.list());
        assertEquals(second, snapshots.newest());
        assertEquals(new EntryId(4, 1000), second.lastIncluded());
        assertEquals(Samples.info(4, 1000), second.manifest().info());
    }

    @Test
    void shouldFindSnapshotsAgainOnOpen() throws Exception {
        Snapshot first = Samples.create(snapshots, 3, 99);
        Snapshot second = Samples.create(snapshots, 4, 1000);

        SnapshotStore again = SnapshotStore.open(dir, 2);
        assertEquals(List.of(second, first), again.list());
        assertEquals(List.of(), again.problems());
        again.verify(second);
    }

    @Test
    void shouldReturnTheOneOfTheSamePositionWithoutWriting() throws Exception {
        Snapshot first = Samples.create(snapshots, 3, 100);
        Snapshot again = snapshots.create(
                Samples.info(3, 100),
                path -> {
                    throw new AssertionError("asked to write");
                },
                () -> false);
        assertSame(first, again);
    }

    @Test
    void shouldNeverGoBelowTheNewest() throws Exception {
        Snapshot first = Samples.create(snapshots, 3, 100);
        Samples.create(snapshots, 4, 200);
        for (SnapshotInfo lower : List.of(
                Samples.info(4, 199),
                Samples.info(5, 199),
                Samples.info(3, 201),
                Samples.info(3, 200),
                Samples.info(5, 200),
                first.manifest().info())) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> snapshots.create(lower, Samples.source(Samples.FILES), () -> false),
                    lower.toString());
        }
        assertEquals(2, DurableFiles.names(dir).size());
    }

    @Test
    void shouldLeaveNothingWhenAborted() throws Exception {
        AtomicBoolean written = new AtomicBoolean();
        SnapshotSource source = path -> {
            Samples.source(Samples.FILES).writeTo(path);
            written.set(true);
        };
        assertNull(snapshots.create(Samples.info(3, 100), source, written::get));
        assertTrue(written.get());
        assertEquals(List.of(), snapshots.list());
        assertEquals(List.of(), DurableFiles.names(dir));
        snapshots.verify(Samples.create(snapshots, 3, 100));
    }

    @Test
    void shouldLeaveNothingWhenTheSourceFails() throws Exception {
        IOException full = new IOException("no space");
        SnapshotSource source = path -> {
            Samples.source(Samples.FILES).writeTo(path);
            throw full;
        };
        assertSame(full, assertThrows(IOException.class, () -> Samples.create(snapshots, 3, 100, source)));
        assertEquals(List.of(), DurableFiles.names(dir));
        assertEquals(List.of(), snapshots.list());
        SnapshotSource bug = path -> {
            Samples.source(Samples.FILES).writeTo(path);
            throw new IllegalStateException();
        };
        assertThrows(IllegalStateException.class, () -> Samples.create(snapshots, 3, 100, bug));
        assertEquals(List.of(), DurableFiles.names(dir));
    }

    @Test
    void shouldRejectWhatCannotBeASnapshot() throws Exception {
        List<SnapshotSource> sources = List.of(
                path -> {},
                Samples.source(Map.of(".hidden", new byte[1])),
                path -> Files.createDirectories(path.resolve("sub")),
                path -> {
                    Files.createDirectory(path);
                    Files.createSymbolicLink(path.resolve("link"), parent);
                });
        for (SnapshotSource source : sources) {
            assertThrows(IOException.class, () -> Samples.create(snapshots, 3, 100, source));
            assertEquals(List.of(), DurableFiles.names(dir));
        }
        assertTrue(Files.isDirectory(parent));
    }

    @Test
    void shouldLeaveNothingWhenItCannotBePublished() throws Exception {
        String name =
                Samples.create(snapshots, 3, 100).directory().getFileName().toString();
        Path inTheWay = dir.resolve(name.replace("100", "200"));
        Files.createDirectories(inTheWay.resolve("x"));
        assertThrows(IOException.class, () -> Samples.create(snapshots, 3, 200));
        assertEquals(List.of(name, inTheWay.getFileName().toString()), DurableFiles.names(dir));
        assertEquals(1, snapshots.list().size());
    }

    @Test
    void shouldRemoveIncompleteSnapshotsOnOpen() throws Exception {
        Snapshot whole = Samples.create(snapshots, 3, 100);
        Path tmp = dir.resolve(whole.directory().getFileName().toString().replace("100", "200") + ".tmp");
        Samples.source(Samples.FILES).writeTo(Files.createDirectory(tmp).resolve("files"));
        Files.copy(whole.directory().resolve(Manifest.NAME), tmp.resolve(Manifest.NAME));
        Files.createDirectory(dir.resolve("lost+found"));

        assertEquals(List.of(whole), SnapshotStore.open(dir, 2).list());
        assertEquals(List.of(whole.directory().getFileName().toString(), "lost+found"), DurableFiles.names(dir));
    }

    @Test
    void shouldQuarantineAndReportUnreadableSnapshotsOnOpen() throws Exception {
        Snapshot good = Samples.create(snapshots, 3, 100);
        Snapshot flipped = Samples.create(snapshots, 3, 200);
        Snapshot cut = Samples.create(snapshots, 3, 300);
        Samples.flip(flipped.directory().resolve(Manifest.NAME), 20);
        Files.write(cut.files().resolve("CURRENT"), new byte[3]);

        SnapshotStore again = SnapshotStore.open(dir, 2);
        assertEquals(List.of(good), again.list());
        assertEquals(
                List.of(Manifest.NAME, "CURRENT"),
                again.problems().stream().map(CorruptSnapshotException::file).toList());
        assertTrue(again.problems()
                .get(0)
                .getMessage()
                .contains(flipped.directory().toString()));
        assertEquals(List.of(), SnapshotStore.open(dir, 2).problems());
        assertEquals(3, DurableFiles.names(dir).size(), "kept for whoever wants to look");
    }

    @Test
    void shouldQuarantineADirectoryWhoseNameDoesNotMatchItsManifest() throws Exception {
        Snapshot one = Samples.create(snapshots, 3, 100);
        Files.move(
                one.directory(),
                dir.resolve(one.directory().getFileName().toString().replace("100", "900")));
        SnapshotStore again = SnapshotStore.open(dir, 2);
        assertEquals(List.of(), again.list());
        assertEquals(Manifest.NAME, again.problems().get(0).file());
    }

    @Test
    void shouldNeverServeAgainWhatWasSetAside() throws Exception {
        Snapshot older = Samples.create(snapshots, 3, 100);
        Snapshot bad = Samples.create(snapshots, 3, 200);
        snapshots.quarantine(bad);
        snapshots.quarantine(bad);
        assertEquals(List.of(older), snapshots.list());
        assertNull(snapshots.pin(bad));
        assertThrows(IOException.class, () -> snapshots.read(bad, "CURRENT", 0, 1));
        assertEquals(List.of(older), SnapshotStore.open(dir, 2).list());
        snapshots.verify(Samples.create(snapshots, 3, 200));
    }

    @Test
    void shouldBoundWhatIsSetAside() throws Exception {
        for (int index = 100; index < 600; index += 100) {
            snapshots.quarantine(Samples.create(snapshots, 3, index));
        }
        assertEquals(2, DurableFiles.names(dir).size());
        assertTrue(DurableFiles.names(dir).get(1).contains("500"));
    }

    @Test
    void shouldReadParts() throws Exception {
        Snapshot one = Samples.create(snapshots, 3, 100);
        assertEquals("FEST", new String(snapshots.read(one, "CURRENT", 4, 4)));
        assertEquals(16, snapshots.read(one, "CURRENT", 0, 16).length);
    }

    @Test
    void shouldReadNothingOutsideItsFiles() throws Exception {
        Snapshot one = Samples.create(snapshots, 3, 100);
        for (String name : List.of("manifest", "../manifest", "000013.sst", "", "EMPTY")) {
            assertThrows(IllegalArgumentException.class, () -> snapshots.read(one, name, 0, 1), name);
        }
        for (long[] part : new long[][] {{0, 0}, {0, 17}, {16, 1}, {-1, 1}, {1, -1}, {Long.MAX_VALUE, 2}, {15, 2}}) {
            assertThrows(IllegalArgumentException.class, () -> snapshots.read(one, "CURRENT", part[0], (int) part[1]));
        }
    }

    @Test
    void shouldReportACutOrMissingFileOnARead() throws Exception {
        Snapshot one = Samples.create(snapshots, 3, 100);
        Files.write(one.files().resolve("CURRENT"), new byte[3]);
        CorruptSnapshotException e =
                assertThrows(CorruptSnapshotException.class, () -> snapshots.read(one, "CURRENT", 2, 4));
        assertEquals("CURRENT", e.file());
        assertTrue(e.reason().contains("3 bytes"), e.reason());
        Files.delete(one.files().resolve("CURRENT"));
        assertThrows(CorruptSnapshotException.class, () -> snapshots.read(one, "CURRENT", 2, 4));
    }

    @Test
    void shouldBoundAChunk() throws Exception {
        byte[] large = new byte[SnapshotStore.MAX_CHUNK + 1];
        Snapshot one = Samples.create(snapshots, 3, 100, Samples.source(Map.of("large", large)));
        assertThrows(IllegalArgumentException.class, () -> snapshots.read(one, "large", 0, large.length));
        assertEquals(SnapshotStore.MAX_CHUNK, snapshots.read(one, "large", 1, SnapshotStore.MAX_CHUNK).length);
    }

    @Test
    void shouldKeepAtLeastOne() {
        assertThrows(IllegalArgumentException.class, () -> SnapshotStore.open(dir, 0));
    }
}
