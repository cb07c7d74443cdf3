package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.IncomingFiles;
import io.cairn.common.snapshot.IncomingFiles.Missing;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.Verification;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IncomingSnapshotTest {
    private static final int CHUNK = 7;

    @TempDir
    Path parent;

    private SnapshotStore leader;
    private Snapshot source;
    private Path directory;

    @BeforeEach
    void createSource() throws IOException {
        leader = SnapshotStore.open(parent.resolve("leader"), 2);
        source = Samples.create(leader, 3, 100);
        directory = parent.resolve("follower/incoming");
    }

    @Test
    void shouldReceiveVerifyAndAdopt() throws Exception {
        Path finished;
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            assertEquals(0, incoming.bytesReceived());
            assertEquals(source.bytes(), incoming.bytesTotal());
            fetch(incoming, Integer.MAX_VALUE);
            assertEquals(source.bytes(), incoming.bytesReceived());
            finished = incoming.finish();
        }
        SnapshotStore follower = SnapshotStore.open(parent.resolve("follower/snapshots"), 2);
        Snapshot published = follower.publish(finished);
        assertEquals(source.manifest(), published.manifest());
        follower.verify(published);
        assertTrue(Files.notExists(directory));
        assertEquals(
                List.of(published),
                SnapshotStore.open(parent.resolve("follower/snapshots"), 2).list());
    }

    /** Crashes after each chunk in turn. Chunks already received are not fetched again. */
    @Test
    void shouldResumeAtEveryChunk() throws Exception {
        int chunks = fetchAll(parent.resolve("count"));
        assertTrue(chunks > 5, chunks + " chunks");
        for (int before = 0; before <= chunks; before++) {
            Path dir = parent.resolve("crash" + before);
            long received;
            try (IncomingSnapshot incoming = Samples.incoming(dir, source.manifest())) {
                assertEquals(before, fetch(incoming, before));
                received = incoming.bytesReceived();
            }
            try (IncomingSnapshot incoming = Samples.incoming(dir, source.manifest())) {
                assertEquals(received, incoming.bytesReceived());
                assertEquals(chunks - before, fetch(incoming, Integer.MAX_VALUE));
                Verification.everything(incoming.finish(), source.manifest());
            }
        }
    }

    @Test
    void shouldResumeInTheMiddleOfAChunk() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            fetch(incoming, 2);
        }
        Path torn = directory.resolve("files/000012.sst");
        Files.write(torn, Arrays.copyOf(Files.readAllBytes(torn), 2 * CHUNK - 3));
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            assertEquals(new Missing("000012.sst", 2 * CHUNK - 3, CHUNK), incoming.nextMissing(0, CHUNK));
            fetch(incoming, Integer.MAX_VALUE);
            Verification.everything(incoming.finish(), source.manifest());
        }
    }

    @Test
    void shouldTakeOnlyWhatIsMissingNext() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            incoming.write("000012.sst", 0, ByteBuffer.wrap(new byte[3]));
            assertRefused(incoming, "000012.sst", 0, 3);
            assertRefused(incoming, "000012.sst", 2, 3);
            assertRefused(incoming, "000012.sst", 4, 3);
            assertRefused(incoming, "000012.sst", -1, 3);
            assertRefused(incoming, "000012.sst", 3, 0);
            assertRefused(incoming, "000012.sst", 3, 1000);
            assertRefused(incoming, "CURRENT", 0, 3);
            assertRefused(incoming, "../x", 3, 3);
            assertEquals(3, incoming.bytesReceived());
            assertEquals(new Missing("000012.sst", 3, 2), incoming.nextMissing(0, 2));
            assertThrows(IllegalArgumentException.class, () -> incoming.nextMissing(0, 0));
            assertThrows(IllegalStateException.class, incoming::finish);
        }
        assertEquals(Set.of("files", "manifest.incoming"), Set.copyOf(DurableFiles.names(directory)));
    }

    @Test
    void shouldFetchOnlyTheBadFilesAgain() throws Exception {
        fetchAll(directory);
        Samples.flip(directory.resolve("files/CURRENT"), 0);
        Samples.flip(directory.resolve("files/MANIFEST-000005"), 0);
        long intact = source.bytes()
                - source.manifest().file("CURRENT").size()
                - source.manifest().file("MANIFEST-000005").size();
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            CorruptSnapshotException e = assertThrows(CorruptSnapshotException.class, incoming::finish);
            assertEquals("CURRENT", e.file());
            assertEquals(1, e.getSuppressed().length);
            assertFalse(Files.exists(directory.resolve("manifest")));

            assertEquals(intact, incoming.bytesReceived());
            assertEquals(Set.of("CURRENT", "MANIFEST-000005"), fetchNames(incoming));
            assertEquals(source.bytes(), incoming.bytesReceived());
            Verification.everything(incoming.finish(), source.manifest());
        }
    }

    /** A chunk corrupted in transit is detected at the end, whichever file it is in. */
    @Test
    void shouldFindACorruptChunk() throws Exception {
        for (FileSum file : source.manifest().files()) {
            if (file.size() == 0) {
                continue;
            }
            Path dir = parent.resolve("damaged-" + file.name());
            try (IncomingSnapshot incoming = Samples.incoming(dir, source.manifest())) {
                for (Missing next = incoming.nextMissing(0, CHUNK);
                        next != null;
                        next = incoming.nextMissing(0, CHUNK)) {
                    byte[] data = leader.read(source, next.file(), next.offset(), next.length());
                    data[0] ^= (byte) (next.file().equals(file.name()) ? 1 : 0);
                    incoming.write(next.file(), next.offset(), ByteBuffer.wrap(data));
                }
                CorruptSnapshotException e = assertThrows(CorruptSnapshotException.class, incoming::finish);
                assertEquals(file.name(), e.file());
                assertEquals(Set.of(file.name()), fetchNames(incoming));
                Verification.everything(incoming.finish(), source.manifest());
            }
        }
    }

    /** An SST file is half received when a new leader offers a snapshot containing the same file. */
    @Test
    void shouldKeepFilesSharedWithAnotherSnapshotAndDropTheRest() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            fetch(incoming, 2);
        }
        Files.write(directory.resolve("files/CURRENT"), new byte[3]);
        Map<String, byte[]> changed = new HashMap<>(Samples.FILES);
        changed.put("CURRENT", Samples.bytes("MANIFEST-000006\n"));
        Snapshot other = Samples.create(leader, 3, 200, Samples.source(changed));
        try (IncomingSnapshot incoming = Samples.incoming(directory, other.manifest())) {
            assertEquals(2 * CHUNK, incoming.bytesReceived());
            assertEquals(new Missing("000012.sst", 2 * CHUNK, CHUNK), incoming.nextMissing(0, CHUNK));
            source = other;
            fetch(incoming, Integer.MAX_VALUE);
            Verification.everything(incoming.finish(), other.manifest());
        }
    }

    @Test
    void shouldStartOverWhenThePartialManifestIsUnreadable() throws Exception {
        fetchAll(directory);
        Snapshot other = Samples.create(leader, 3, 200);
        Samples.flip(directory.resolve("manifest"), 30);
        try (IncomingSnapshot incoming = Samples.incoming(directory, other.manifest())) {
            assertEquals(0, incoming.bytesReceived());
            assertFalse(Files.exists(directory.resolve("manifest")));
        }
    }

    @Test
    void shouldVerifyAgainWhenBegunAgainAfterFinish() throws Exception {
        fetchAll(directory);
        Samples.flip(directory.resolve("files/000012.sst"), 5);
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            assertNull(incoming.nextMissing(0, CHUNK));
            assertThrows(CorruptSnapshotException.class, incoming::finish);
            assertEquals(Set.of("000012.sst"), fetchNames(incoming));
            Verification.everything(incoming.finish(), source.manifest());
        }
    }

    @Test
    void shouldDropWhatIsNotInTheManifestOrTooLong() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            fetch(incoming, 1);
        }
        Files.write(directory.resolve("files/stray.sst"), new byte[3]);
        Files.write(directory.resolve("files/CURRENT"), new byte[300]);
        Files.delete(directory.resolve("files/MANIFEST-000005"));
        Files.createSymbolicLink(
                directory.resolve("files/MANIFEST-000005"), source.files().resolve("CURRENT"));
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            assertEquals(CHUNK, incoming.bytesReceived());
            fetch(incoming, Integer.MAX_VALUE);
            Verification.everything(incoming.finish(), source.manifest());
        }
        leader.verify(source);
    }

    @Test
    void shouldNotEmptyADirectoryThatIsNotItsOwn() throws Exception {
        Files.createDirectories(directory);
        Files.write(directory.resolve("precious"), new byte[1]);
        assertThrows(IOException.class, () -> Samples.incoming(directory, source.manifest()));
        assertTrue(Files.exists(directory.resolve("precious")));
    }

    @Test
    void shouldNotAdoptWhatWasNotFinished() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            fetch(incoming, Integer.MAX_VALUE);
        }
        SnapshotStore follower = SnapshotStore.open(parent.resolve("follower/snapshots"), 2);
        assertThrows(CorruptSnapshotException.class, () -> follower.publish(directory));
        assertEquals(List.of(), follower.list());
        assertTrue(Files.exists(directory));
    }

    @Test
    void shouldNotAdoptWhatLostAFileAfterItWasFinished() throws Exception {
        fetchAll(directory);
        Files.delete(directory.resolve("files/CURRENT"));
        SnapshotStore follower = SnapshotStore.open(parent.resolve("follower/snapshots"), 2);
        CorruptSnapshotException e = assertThrows(CorruptSnapshotException.class, () -> follower.publish(directory));
        assertEquals("CURRENT", e.file());
        assertEquals(List.of(), follower.list());
    }

    @Test
    void shouldNotAdoptBelowTheNewestNorTwice() throws Exception {
        fetchAll(directory);
        SnapshotStore follower = SnapshotStore.open(parent.resolve("follower/snapshots"), 2);
        Snapshot newer = Samples.create(follower, 3, 101);
        assertThrows(IllegalArgumentException.class, () -> follower.publish(directory));
        assertTrue(Files.exists(directory));
        follower.quarantine(newer);

        Snapshot published = follower.publish(directory);
        fetchAll(directory);
        assertEquals(published, follower.publish(directory));
        assertTrue(Files.notExists(directory));
        follower.verify(published);
        assertThrows(IllegalArgumentException.class, () -> Samples.create(follower, 3, 99));
    }

    @Test
    void shouldReceiveASnapshotWithoutFiles() throws Exception {
        Snapshot empty = Samples.create(leader, 3, 200, Samples.source(Map.of()));
        try (IncomingSnapshot incoming = Samples.incoming(directory, empty.manifest())) {
            assertNull(incoming.nextMissing(0, CHUNK));
            Verification.everything(incoming.finish(), empty.manifest());
        }
    }

    @Test
    void shouldVerifyEachFileWhileTheNextIsStillMissing() throws Exception {
        List<Runnable> verifications = new ArrayList<>();
        long tableBytes = source.manifest().file("000012.sst").size();
        try (IncomingSnapshot incoming = IncomingSnapshot.begin(
                directory, source.manifest(), file -> {}, new TaskGroup(verifications::add), new HashSet<>())) {
            while (incoming.bytesReceived() < tableBytes) {
                fetch(incoming, 1);
            }
            verifications.forEach(Runnable::run);
            verifications.clear();
            assertEquals(tableBytes, incoming.bytesVerified());

            fetch(incoming, Integer.MAX_VALUE);
            assertFalse(incoming.awaitVerified(Duration.ZERO));
            assertThrows(IllegalStateException.class, incoming::finish);

            verifications.forEach(Runnable::run);
            assertEquals(source.bytes(), incoming.bytesVerified());
            incoming.finish();
        }
    }

    @Test
    void shouldStopReceivingOnceAFileHasABadBlock() throws Exception {
        IncomingFiles.FileCheck damaged = file -> {
            if (file.endsWith("000012.sst")) {
                throw FaultException.corruption("a bad block", null);
            }
        };
        try (IncomingSnapshot incoming = IncomingSnapshot.begin(
                directory, source.manifest(), damaged, new TaskGroup(Runnable::run), new HashSet<>())) {
            assertThrows(FaultException.class, () -> fetch(incoming, Integer.MAX_VALUE));

            assertEquals(source.manifest().file("000012.sst").size(), incoming.bytesReceived());
        }
    }

    /** The resumed transfer did not receive the beginning of the file, so it must verify that part from disk. */
    @Test
    void shouldFindCorruptionInThePartOfAFileThatAnEarlierAttemptWrote() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            fetch(incoming, 2);
        }
        Samples.flip(directory.resolve("files/000012.sst"), 5);

        try (IncomingSnapshot incoming = Samples.incoming(directory, source.manifest())) {
            fetch(incoming, Integer.MAX_VALUE);

            assertEquals(
                    "000012.sst",
                    assertThrows(CorruptSnapshotException.class, incoming::finish)
                            .file());
        }
    }

    private int fetchAll(Path dir) throws IOException {
        try (IncomingSnapshot incoming = Samples.incoming(dir, source.manifest())) {
            int chunks = fetch(incoming, Integer.MAX_VALUE);
            incoming.finish();
            return chunks;
        }
    }

    private Set<String> fetchNames(IncomingSnapshot incoming) throws IOException {
        Set<String> names = new TreeSet<>();
        for (Missing next = incoming.nextMissing(0, CHUNK); next != null; next = incoming.nextMissing(0, CHUNK)) {
            names.add(next.file());
            fetch(incoming, 1);
        }
        return names;
    }

    private int fetch(IncomingSnapshot incoming, int chunks) throws IOException {
        List<Missing> fetched = new ArrayList<>();
        while (fetched.size() < chunks) {
            Missing next = incoming.nextMissing(0, CHUNK);
            if (next == null) {
                break;
            }
            incoming.write(
                    next.file(),
                    next.offset(),
                    ByteBuffer.wrap(leader.read(source, next.file(), next.offset(), next.length())));
            fetched.add(next);
        }
        return fetched.size();
    }

    private static void assertRefused(IncomingSnapshot incoming, String file, long offset, int length) {
        assertThrows(IllegalArgumentException.class, () -> incoming.write(file, offset, ByteBuffer.allocate(length)));
        assertNotNull(incoming.nextMissing(0, CHUNK));
    }

    @Test
    void shouldNotReadTheFilesThatAnEarlierAttemptHasVerified() throws IOException {
        Set<Manifest.FileSum> intact = new HashSet<>();
        List<Path> read = new ArrayList<>();
        for (int attempt = 0; attempt < 2; attempt++) {
            try (IncomingSnapshot incoming = IncomingSnapshot.begin(
                    directory, source.manifest(), read::add, new TaskGroup(Runnable::run), intact)) {
                for (Missing next = incoming.nextMissing(0, 100); next != null; next = incoming.nextMissing(0, 100)) {
                    incoming.write(
                            next.file(),
                            next.offset(),
                            ByteBuffer.wrap(leader.read(source, next.file(), next.offset(), next.length())));
                }
                assertTrue(incoming.awaitVerified(Duration.ZERO));
                assertEquals(source.bytes(), incoming.bytesVerified());
            }
        }
        assertEquals(source.manifest().files().size(), read.size());
    }
}
