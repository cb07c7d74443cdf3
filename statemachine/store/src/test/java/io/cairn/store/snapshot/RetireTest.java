package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.snapshot.SnapshotStore.Pin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retired snapshots are deleted completely; pinned ones and the newest stay intact. */
final class RetireTest {
    @TempDir
    Path dir;

    private SnapshotStore snapshots;

    @BeforeEach
    void open() throws IOException {
        snapshots = SnapshotStore.open(dir, 2);
    }

    @Test
    void shouldKeepTheNewest() throws Exception {
        List<Snapshot> all = new ArrayList<>();
        for (int index = 1; index <= 5; index++) {
            all.add(0, Samples.create(snapshots, 1, index));
        }
        snapshots.retire();
        assertEquals(all.subList(0, 2), snapshots.list());
        assertEquals(2, DurableFiles.names(dir).size());
        snapshots.retire();
        assertEquals(all.subList(0, 2), snapshots.list());
        assertEquals(all.subList(0, 2), SnapshotStore.open(dir, 2).list());
    }

    @Test
    void shouldRetireTheNextTimeWhatCouldNotBeRemoved() throws Exception {
        List<Snapshot> all = new ArrayList<>();
        for (int index = 1; index <= 5; index++) {
            all.add(0, Samples.create(snapshots, 1, index));
        }
        Snapshot oldest = all.get(4);
        Path inTheWay = dir.resolve(oldest.directory().getFileName() + ".tmp");
        Files.createDirectories(inTheWay.resolve("not empty"));
        assertThrows(IOException.class, snapshots::retire);
        assertEquals(List.of(5L, 4L, 1L), indexes());
        snapshots.verify(oldest);

        DurableFiles.delete(inTheWay);
        snapshots.retire();
        assertEquals(List.of(5L, 4L), indexes());
        assertEquals(2, DurableFiles.names(dir).size());
    }

    @Test
    void shouldKeepThePinnedUntilTheLastPinIsClosed() throws Exception {
        Snapshot sent = Samples.create(snapshots, 1, 1);
        Pin first = Objects.requireNonNull(snapshots.pin(sent));
        Pin second = Objects.requireNonNull(snapshots.pin(sent));
        assertEquals(sent, first.snapshot());
        for (int index = 2; index <= 4; index++) {
            Samples.create(snapshots, 1, index);
        }
        snapshots.retire();
        assertEquals(List.of(4L, 3L, 1L), indexes());
        snapshots.verify(sent);

        first.close();
        first.close();
        snapshots.retire();
        assertEquals(List.of(4L, 3L, 1L), indexes());

        second.close();
        snapshots.retire();
        assertEquals(List.of(4L, 3L), indexes());
        assertTrue(Files.notExists(sent.directory()));
        assertNull(snapshots.pin(sent));
    }

    @Test
    void shouldFinishLaterWhatACrashLeftHalfDeleted() throws Exception {
        Snapshot old = Samples.create(snapshots, 1, 1);
        Files.move(old.directory(), dir.resolve(old.directory().getFileName() + ".tmp"));
        SnapshotStore again = SnapshotStore.open(dir, 2);
        assertEquals(List.of(), again.list());
        assertEquals(List.of(), again.problems());
        assertEquals(List.of(), DurableFiles.names(dir));
    }

    /** A granted pin holds even when it races with retire: the pinned files stay intact. */
    @Test
    @Tag("thorough")
    void shouldNotRetireWhatIsBeingPinnedAtTheSameTime() throws Exception {
        int readers = 3;
        AtomicBoolean done = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(readers);
        try {
            List<Future<Integer>> pinned = new ArrayList<>();
            for (int i = 0; i < readers; i++) {
                Callable<Integer> reader = () -> pinAndVerify(done);
                pinned.add(threads.submit(reader));
            }
            for (int index = 1; index <= 120; index++) {
                Samples.create(snapshots, 1, index);
                snapshots.retire();
            }
            done.set(true);
            for (Future<Integer> count : pinned) {
                assertTrue(count.get(60, TimeUnit.SECONDS) > 0);
            }
        } finally {
            done.set(true);
            threads.shutdown();
            assertTrue(threads.awaitTermination(60, TimeUnit.SECONDS));
        }
        snapshots.retire();
        assertEquals(List.of(120L, 119L), indexes());
        assertEquals(2, DurableFiles.names(dir).size());
    }

    private int pinAndVerify(AtomicBoolean done) throws IOException {
        int pinned = 0;
        while (!done.get()) {
            List<Snapshot> list = snapshots.list();
            if (list.isEmpty()) {
                continue;
            }
            // The oldest snapshot is the next to be retired.
            Snapshot oldest = list.get(list.size() - 1);
            try (Pin pin = snapshots.pin(oldest)) {
                if (pin != null) {
                    Verification.everything(oldest.directory(), oldest.manifest());
                    pinned++;
                }
            }
        }
        return pinned;
    }

    private List<Long> indexes() {
        return snapshots.list().stream().map(c -> c.lastIncluded().index()).toList();
    }
}
