package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.consensus.ratis.storage.RaftLogContents.RaftLogCorruption;
import io.cairn.store.batch.Entry;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reader must truncate unacknowledged writes, report all other corruption, and never confuse the two. */
class RaftLogReaderTest {
    private static final int ZEROS = 2000;
    private static final long TERM = 300;

    @TempDir
    Path directory;

    private WrittenRaftLog raftLog;
    private Path closed;
    private Path open;

    /** Writes entries 1 to 3 to a closed segment, and entries 4 to 6 to the open segment, followed by zeros. */
    @BeforeEach
    void write() throws IOException {
        raftLog = new WrittenRaftLog(directory, 9).term(TERM);
        raftLog.configuration(1, List.of(new Participant(2, "h:1", true)));
        closed = raftLog.put(1, 1, "a").put(2, 2, "b").close();
        open = raftLog.put(2, 3, "c").other(TERM).put(TERM, 4, "d").open(ZEROS);
    }

    private RaftLogContents read() throws IOException {
        return raftLog.files().read(0, null);
    }

    private RaftLogCorruption corruption(String what) throws IOException {
        RaftLogCorruption corruption = read().corruption();
        assertNotNull(corruption, what);
        return corruption;
    }

    private static int lengthOfLast() {
        return WrittenRaftLog.putBytes(TERM, 6, "d").length;
    }

    private static final class Seen implements EntryConsumer {
        private final List<String> entries = new ArrayList<>();

        @Override
        public void apply(EntryId entryId, Entry entry, int bytes) {
            entries.add(entryId + " batch " + entry.batches().get(0).sequence());
        }

        @Override
        public void configuration(EntryId entryId, Configuration configuration) {
            entries.add(entryId + " members " + configuration.current());
        }

        @Override
        public void advance(EntryId entryId) {
            entries.add(entryId + " nothing");
        }
    }

    @Test
    void shouldReadEveryEntryInOrder() throws IOException {
        Seen seen = new Seen();
        RaftLogContents contents = raftLog.files().read(0, seen);
        assertEquals(
                List.of(
                        "(t:1, i:1) members [voter 2 at h:1]",
                        "(t:1, i:2) batch 1",
                        "(t:2, i:3) batch 2",
                        "(t:2, i:4) batch 3",
                        "(t:300, i:5) nothing",
                        "(t:300, i:6) batch 4"),
                seen.entries);
        assertNull(contents.corruption());
        assertEquals(1, contents.first());
        assertEquals(new EntryId(TERM, 6), contents.last());
        assertEquals(
                List.of(0L, 1L, 1L, 2L, 2L, TERM, TERM, 0L),
                List.of(0, 1, 2, 3, 4, 5, 6, 7).stream()
                        .map(i -> contents.term(i))
                        .toList());
    }

    /** Any prefix of the last entry may have reached the disk, followed by zeros or by the end of the file. */
    @Test
    void shouldCutAnEntryOfWhichTheEndIsMissing() throws IOException {
        byte[] whole = Files.readAllBytes(open);
        int end = whole.length - ZEROS;
        int begin = end - lengthOfLast();
        for (int kept = 1; kept <= lengthOfLast() - SegmentEntry.CHECKSUM_BYTES; kept++) {
            byte[] zeroed = whole.clone();
            Arrays.fill(zeroed, begin + kept, end, (byte) 0);
            for (byte[] torn : List.of(zeroed, Arrays.copyOf(whole, begin + kept))) {
                Files.write(open, torn);
                RaftLogCorruption tail = corruption("kept " + kept);
                assertTrue(tail.torn(), "kept " + kept + " of " + lengthOfLast() + ": " + tail);
                assertEquals(6, tail.index());
                assertEquals(begin, tail.offset());
                raftLog.files().cut(tail);
                assertNull(read().corruption());
                assertEquals(5, read().last().index());
            }
        }
    }

    /** This includes the last entry. It was completely written, so it may have been acknowledged. */
    @Test
    @Tag("thorough")
    void shouldNeverTakeAChangedByteForATornTail() throws IOException {
        for (Path file : List.of(closed, open)) {
            byte[] whole = Files.readAllBytes(file);
            int end = file.equals(open) ? whole.length - ZEROS : whole.length;
            for (int at = 0; at < end; at++) {
                for (int change : new int[] {0x01, 0x10, 0x80, 0xff}) {
                    byte[] changed = whole.clone();
                    changed[at] ^= (byte) change;
                    Files.write(file, changed);
                    RaftLogCorruption corruption = corruption(file.getFileName() + " byte " + at);
                    assertFalse(corruption.torn(), corruption::toString);
                    assertThrows(
                            IllegalArgumentException.class,
                            () -> raftLog.files().cut(corruption));
                }
            }
            Files.write(file, whole);
        }
        assertNull(read().corruption());
    }

    @Test
    void shouldDetectWhatRatisWouldDropSilently() throws IOException {
        byte[] bytes = Files.readAllBytes(closed);
        Files.write(closed, Arrays.copyOf(bytes, bytes.length - 1));
        assertFalse(corruption("a closed file that is cut short").torn());
        byte[] headless = bytes.clone();
        Arrays.fill(headless, 0, 8, (byte) 0);
        Files.write(closed, headless);
        assertFalse(corruption("a closed file without header").torn());
        Files.write(closed, bytes);
        byte[] last = Files.readAllBytes(open);
        Arrays.fill(last, 0, 8, (byte) 0);
        Files.write(open, last);
        assertFalse(corruption("entries behind a header that is gone").torn());
    }

    @Test
    void shouldNoticeAMissingFile() throws IOException {
        Files.move(closed, closed.resolveSibling("log_0-1"));
        assertFalse(corruption("an entry less than the name says").torn());
        Files.delete(closed.resolveSibling("log_0-1"));
        assertNull(read().corruption(), "a log may begin later");
        raftLog.put(TERM, 5, "e").put(TERM, 6, "f");
        Files.delete(open);
        raftLog.open(0);
        raftLog.from(1).put(1, 1, "a").close();
        assertTrue(corruption("a gap").reason().contains("continues at entry 7"), corruption("a gap")::toString);
    }

    /** A truncation in Ratis deletes the later closed segments before the open one, so a crash can leave a gap. */
    @Test
    void shouldCutAtAGapOnlyIfATruncationHasLeftIt() throws IOException {
        Files.delete(open);
        raftLog.from(7).other(TERM).close();
        raftLog.other(TERM).open(ZEROS);
        assertFalse(corruption("a lost file").torn());
        raftLog.truncating(4);
        assertFalse(corruption("a lost file that the truncation keeps").torn());

        raftLog.truncating(2);
        raftLog.files().cut(corruption("an interrupted truncation"));

        assertNull(read().corruption());
        assertEquals(3, read().last().index());
    }

    @Test
    void shouldRenameAShortSegmentOnlyIfATruncationHasLeftIt() throws IOException {
        Files.delete(open);
        Path overstated = Files.move(closed, closed.resolveSibling("log_0-4"));
        assertFalse(corruption("lost entries").torn());
        raftLog.truncating(4);
        assertFalse(corruption("lost entries that the truncation keeps").torn());
        raftLog.truncating(2);
        byte[] bytes = Files.readAllBytes(overstated);
        Files.write(overstated, Arrays.copyOf(bytes, bytes.length - 1));
        assertFalse(corruption("a truncation never ends within an entry").torn());
        Files.write(overstated, bytes);

        raftLog.files().cut(corruption("an interrupted truncation"));

        assertNull(read().corruption());
        assertEquals(3, read().last().index());
    }

    @Test
    void shouldAcceptAFileThatWasOnlyBegun() throws IOException {
        Files.delete(open);
        for (byte[] begun : List.of(new byte[0], new byte[100], "Raft\0\0\0\0\0".getBytes())) {
            Files.write(open, begun);
            assertNull(read().corruption());
            assertEquals(3, read().last().index());
        }
    }
}
