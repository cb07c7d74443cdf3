package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.IncomingFiles.Missing;
import io.cairn.common.snapshot.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer's snapshot shares an SST file with the leader's next snapshot. */
final class FileReuseTest {
    private static final String TABLE = "000012.sst";

    @TempDir
    Path parent;

    private SnapshotStore leader;
    private SnapshotStore own;
    private Snapshot lender;
    private Snapshot offered;
    private Path directory;

    @BeforeEach
    void create() throws IOException {
        leader = SnapshotStore.open(parent.resolve("leader"), 2);
        own = SnapshotStore.open(parent.resolve("own"), 2);
        directory = parent.resolve("incoming");
        lender = Samples.create(own, 3, 100);
        Map<String, byte[]> next = new HashMap<>(Samples.FILES);
        next.put("000013.sst", Samples.bytes("a table that is new"));
        offered = Samples.create(leader, 3, 200, Samples.source(next));
    }

    @Test
    void shouldLinkTheTablesThatAreHereAndFetchTheRest() throws Exception {
        assertEquals(Set.of("000013.sst", "CURRENT", "MANIFEST-000005"), fetched());
        assertEquals(
                key(lender.files().resolve(TABLE)),
                key(directory.resolve("files").resolve(TABLE)),
                "a hard link");
        own.publish(directory);
        own.verify(lender);
    }

    @Test
    void shouldReplaceAPartialTableWithALink() throws Exception {
        try (IncomingSnapshot incoming = Samples.incoming(directory, offered.manifest())) {
            incoming.write(TABLE, 0, ByteBuffer.wrap(leader.read(offered, TABLE, 0, 5)));
        }
        assertEquals(Set.of("000013.sst", "CURRENT", "MANIFEST-000005"), fetched());
        own.verify(lender);
    }

    @Test
    void shouldFetchATableThatIsCorruptHere() throws Exception {
        Samples.flip(lender.files().resolve(TABLE), 7);
        assertEquals(Set.of(TABLE, "000013.sst", "CURRENT", "MANIFEST-000005"), fetched());
    }

    @Test
    void shouldFetchATableThatIsAnotherUnderTheSameName() throws Exception {
        Map<String, byte[]> next = new HashMap<>(Samples.FILES);
        byte[] changed = Samples.FILES.get(TABLE).clone();
        changed[3]++;
        next.put(TABLE, changed);
        offered = Samples.create(leader, 3, 300, Samples.source(next));
        assertEquals(Set.of(TABLE, "CURRENT", "MANIFEST-000005"), fetched());
    }

    @Test
    void shouldFetchEverythingWhenTheLocalTableIsMissing() throws Exception {
        Files.delete(lender.files().resolve(TABLE));
        assertEquals(Set.of(TABLE, "000013.sst", "CURRENT", "MANIFEST-000005"), fetched());
    }

    /** Files that had to be fetched until the snapshot was complete and verified. */
    private Set<String> fetched() throws IOException {
        Set<String> names = new TreeSet<>();
        try (IncomingSnapshot incoming = Samples.incoming(directory, offered.manifest())) {
            own.linkExistingFiles(incoming, false);
            fetchMissing(incoming, names);
            try {
                incoming.awaitVerified(Duration.ZERO);
            } catch (CorruptSnapshotException damagedLink) {
                fetchMissing(incoming, names);
            }
            Verification.everything(incoming.finish(), offered.manifest());
        }
        assertFalse(Files.exists(directory.resolve("manifest.incoming")));
        return names;
    }

    private void fetchMissing(IncomingSnapshot incoming, Set<String> names) throws IOException {
        for (Missing next = incoming.nextMissing(0, 100); next != null; next = incoming.nextMissing(0, 100)) {
            names.add(next.file());
            incoming.write(
                    next.file(),
                    next.offset(),
                    ByteBuffer.wrap(leader.read(offered, next.file(), next.offset(), next.length())));
        }
    }

    private static Object key(Path file) throws IOException {
        return Objects.requireNonNull(DurableFiles.attributes(file).fileKey());
    }
}
