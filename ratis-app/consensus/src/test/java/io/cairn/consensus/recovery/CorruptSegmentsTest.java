package io.cairn.consensus.recovery;

import static io.cairn.consensus.ratis.storage.WrittenRaftLog.flipLastBit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Raft log has closed segments with entries 1 to 2 and 3 to 4, and an open segment with entries 5 to 6. */
class CorruptSegmentsTest {
    private static final long CLUSTER = 5;

    @TempDir
    Path folder;

    private DataDirectory directory;
    private RaftLogFiles files;
    private Path first;
    private Path second;
    private Path open;

    @BeforeEach
    void writeRaftLog() throws Exception {
        directory = DataDirectory.open(folder, "n1", "t");
        first = twoEntriesFrom(1).close();
        second = twoEntriesFrom(3).close();
        open = twoEntriesFrom(5).term(1).synced(6).open(0);
        files = RatisLog.files(directory.raft(), CLUSTER);
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    @Test
    void shouldPurgeThroughACorruptSegmentThatTheStateCovers() throws Exception {
        flipLastBit(second);

        assertEquals(6, check(5).end());

        assertEquals(5, files.firstIndex());
        assertNull(files.read(0, null).corruption());
    }

    @Test
    void shouldPurgeSeveralCorruptSegments() throws Exception {
        flipLastBit(first);
        flipLastBit(second);

        assertEquals(6, check(5).end());
        assertEquals(5, files.firstIndex());
    }

    @Test
    void shouldKeepTheIntactSegmentsAfterTheCorruptOne() throws Exception {
        flipLastBit(first);

        assertEquals(6, check(6).end());
        assertEquals(3, files.firstIndex());
    }

    @Test
    void shouldStillDetectAConflictWithTheSnapshot() throws Exception {
        flipLastBit(second);

        assertFalse(check(5).leadsTo(new EntryId(2, 5)));
    }

    @Test
    void shouldRejectACorruptSegmentThatHoldsTheLastEntryOfTheState() throws Exception {
        flipLastBit(second);

        assertRejected(3);
        assertRejected(4);
    }

    @Test
    void shouldRejectACorruptOpenSegmentWhoseEndIsUnknown() throws Exception {
        flipLastBit(open);

        assertRejected(100);
    }

    @Test
    void shouldNotFallBehindTheTermOfTheEntriesAfterTheCorruption() throws Exception {
        new WrittenRaftLog(directory.raft(), CLUSTER).from(5).other(1).other(3).open(0);
        flipLastBit(first);

        check(5);

        assertEquals(3, files.term());
    }

    @Test
    void shouldRaiseTheTermAfterACrashThatFollowedThePurge() throws Exception {
        new WrittenRaftLog(directory.raft(), CLUSTER).from(5).other(1).other(3).open(0);
        Files.delete(first);

        check(5);

        assertEquals(3, files.term());
    }

    private void assertRejected(long covered) {
        StartRefusedException refused = assertThrows(StartRefusedException.class, () -> check(covered));
        assertTrue(String.valueOf(refused.getMessage()).contains("its checksum is wrong"), refused::getMessage);
        assertTrue(Files.exists(first) && Files.exists(second) && Files.exists(open));
    }

    private CheckedRaftLog check(long covered) throws IOException, StartRefusedException {
        return CheckedRaftLog.check(directory, files, covered, files.segmentsBefore(covered, 0));
    }

    private WrittenRaftLog twoEntriesFrom(long index) throws IOException {
        return new WrittenRaftLog(directory.raft(), CLUSTER)
                .from(index)
                .other(1)
                .other(1);
    }
}
