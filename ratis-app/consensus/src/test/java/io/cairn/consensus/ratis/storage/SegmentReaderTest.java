package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.AppliedRaftLog.Page;
import io.cairn.consensus.AppliedRaftLog.StoredEntry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentReaderTest {
    private static final List<Participant> MEMBERS = List.of(new Participant(2, "n2:2380", true));
    private static final int ALL = 1 << 20;

    @TempDir
    Path directory;

    private Path closed;
    private long applied = 8;
    private SegmentReader reader;

    /** The term of each entry is its index. */
    @BeforeEach
    void writeTwoSegments() throws IOException {
        WrittenRaftLog raftLog =
                new WrittenRaftLog(directory, 7).configuration(1, MEMBERS).other(2);
        closed = raftLog.put(3, 3, "c")
                .put(4, 4, "d".repeat(200_000))
                .put(5, 5, "e")
                .close();
        raftLog.put(6, 6, "f")
                .put(7, 7, "g")
                .put(8, 8, "h")
                .put(9, 9, "uncommitted")
                .open(1000);
        reader = new SegmentReader(raftLog::files, () -> applied);
    }

    private List<Long> terms(long first, long last, int bytes) throws IOException {
        return reader.read(first, last, bytes).entries().stream()
                .map(StoredEntry::term)
                .toList();
    }

    @Test
    void shouldReadEachKindOfEntry() throws Exception {
        List<StoredEntry> entries = reader.read(1, 3, ALL).entries();
        assertEquals(MEMBERS, entries.get(0).configuration().current());
        assertNull(entries.get(1).configuration());
        assertNull(entries.get(1).commands());
        assertEquals(
                3, EntryCodec.decode(entries.get(2).commands()).batches().get(0).sequence());
    }

    @Test
    void shouldReadInPagesFromAnyIndex() throws IOException {
        List<Long> all = new ArrayList<>();
        for (int index : List.of(1, 2, 3, 5, 4, 7, 8, 6)) {
            all.addAll(terms(index, 8, 1));
        }
        assertEquals(List.of(1L, 2L, 3L, 5L, 4L, 7L, 8L, 6L), all);
        assertEquals(List.of(3L, 4L), terms(3, 8, 1000));
        assertEquals(List.of(5L), terms(5, 8, ALL));
    }

    @Test
    void shouldReadNothingThatIsNotApplied() throws IOException {
        assertEquals(List.of(6L, 7L, 8L), terms(6, 9, ALL));
        assertEquals(List.of(), terms(Long.MAX_VALUE, 9, ALL));
    }

    @Test
    void shouldBeginAtTheOldestFileThatIsLeft() throws IOException {
        assertEquals(2, reader.read(2, 8, ALL).firstIndex());
        Files.delete(closed);
        Page page = reader.read(2, 8, ALL);
        assertTrue(page.firstIndex() > 2);
        assertEquals(8, page.firstIndex() + page.entries().size() - 1);
    }

    @Test
    void shouldRejectACorruptEntry() throws IOException {
        byte[] bytes = Files.readAllBytes(closed);
        bytes[1000] ^= 1;
        Files.write(closed, bytes);
        IOException refused = assertThrows(IOException.class, () -> terms(1, 8, ALL));
        assertEquals("entry 4 in " + closed + " is corrupt", refused.getMessage());
    }
}
