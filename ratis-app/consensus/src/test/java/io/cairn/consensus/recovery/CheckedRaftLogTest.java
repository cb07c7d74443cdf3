package io.cairn.consensus.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power loss during a purge leaves entries 1 and 2 and the log from 7 on. */
class CheckedRaftLogTest {
    private static final long CLUSTER = 5;
    private static final long GOES_ON_AT = 7;
    private static final long END = 20;

    @TempDir
    Path folder;

    private DataDirectory directory;
    private RaftLogFiles files;

    @BeforeEach
    void purgeInPart() throws Exception {
        directory = DataDirectory.open(folder, "n1", "t");
        new WrittenRaftLog(directory.raft(), CLUSTER).other(1).other(1).close();
        WrittenRaftLog rest = new WrittenRaftLog(directory.raft(), CLUSTER).from(GOES_ON_AT);
        for (long index = GOES_ON_AT; index <= END; index++) {
            rest.other(1);
        }
        rest.term(1).open(10);
        files = RatisLog.files(directory.raft(), CLUSTER);
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    @Test
    void shouldCompleteThePurgeWhenItsStateReachesOverTheGap() throws Exception {
        assertEquals(
                END,
                CheckedRaftLog.check(directory, files, GOES_ON_AT - 1, List.of())
                        .end());
        assertEquals(GOES_ON_AT, files.firstIndex());
        assertNull(files.read(0, null).corruption());
    }

    @Test
    void shouldRejectALogGapBeyondTheAppliedState() throws Exception {
        StartRefusedException refused = assertThrows(
                StartRefusedException.class, () -> CheckedRaftLog.check(directory, files, GOES_ON_AT - 2, List.of()));
        assertTrue(String.valueOf(refused.getMessage()).contains("continues at entry " + GOES_ON_AT));
        assertEquals(1, files.firstIndex());
    }

    @Test
    void shouldReadBehindTheGapWithoutChangingAnything() throws Exception {
        assertEquals(END, files.read(GOES_ON_AT - 1, null).last().index());
        assertEquals(2, files.read(GOES_ON_AT - 2, null).last().index());
        assertEquals(1, files.firstIndex());
    }

    @Test
    void shouldRemoveThePaddingOfTheOpenSegmentAndNothingElse() throws Exception {
        Path open = files.directory().resolve("log_inprogress_" + (GOES_ON_AT - 1));
        long padded = Files.size(open);

        CheckedRaftLog.check(directory, files, GOES_ON_AT - 1, List.of());

        assertEquals(padded - 10, Files.size(open));
        assertEquals(
                END,
                CheckedRaftLog.check(directory, files, GOES_ON_AT - 1, List.of())
                        .end());
    }
}
