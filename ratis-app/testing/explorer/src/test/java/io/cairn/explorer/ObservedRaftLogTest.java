package io.cairn.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ObservedRaftLogTest {
    private static final Configuration THREE = voters(1, 2, 3);
    private static final Configuration FOUR = voters(1, 2, 3, 4);
    private static final Configuration JOINT = new Configuration(FOUR.current(), THREE.current());

    private final Observations observations = new Observations();
    private final ObservedRaftLog raftLog = new ObservedRaftLog(observations);

    @Test
    void shouldReportTwoLeadersOfOneTerm() {
        append("n1", 1, 0);
        append("n2", 1, 0);
        expectViolation("two leaders");
    }

    @Test
    void shouldReportTwoContentsOfOneEntry() {
        append("n1", 1, 0, entry(1, 1));
        append("n1", 1, 0, new ObservedRaftLog.Sent(new EntryId(1, 1), 7, null));
        expectViolation("another content");
    }

    @Test
    void shouldRequireEntriesWithoutAPreviousOneToFollowWhatIsCommitted() {
        append("n1", 1, 0, entry(1, 1), entry(1, 2));
        raftLog.accepted(append("n2", 2, 1, entry(2, 1), entry(2, 2)));

        append("n3", 3, 0, entry(2, 2));
        assertEquals(List.of(), observations.violations());
        append("n3", 3, 0, entry(1, 2));
        expectViolation("another content or predecessor");
    }

    @Test
    void shouldReportALaterLeaderThatContradictsACommittedEntry() {
        raftLog.accepted(append("n2", 2, 1, entry(2, 1)));
        append("n1", 1, 0, entry(1, 1));
        assertEquals(List.of(), observations.violations(), "a deposed leader may");
        append("n1", 3, 0, entry(1, 1));
        expectViolation("n1 sends");
    }

    @Test
    void shouldReportTwoLeadersThatCommit() {
        raftLog.accepted(append("n2", 2, 1, entry(2, 1)));
        raftLog.accepted(append("n1", 1, 1, entry(1, 1)));
        expectViolation("n1 commits");
    }

    @Test
    void shouldReportAFileThatContradictsWhatItsPeerHasApplied() {
        raftLog.accepted(append("n2", 2, 2, entry(2, 1), entry(2, 2)));
        RaftLogContents files =
                new RaftLogContents(1, new EntryId(2, 2), new TreeMap<>(Map.of(1L, 1L, 2L, 2L)), 0, null);
        raftLog.checkFiles("n1", files, 2);
        expectViolation("n1 keeps");
    }

    @Test
    void shouldReportAPeerWhoseLastAppliedEntryWasNeverCommitted() {
        raftLog.accepted(append("n2", 2, 2, entry(1, 1), entry(2, 2)));
        RaftLogContents files = new RaftLogContents(1, new EntryId(1, 2), new TreeMap<>(Map.of(1L, 1L)), 0, null);
        raftLog.checkFiles("n1", files, 1);
        assertEquals(List.of(), observations.violations(), "an entry that was not applied may differ");
        raftLog.checkFiles("n1", files, 2);
        expectViolation("n1 keeps");
    }

    @Test
    void shouldAcceptFilesThatAnInstallHasDeleted() {
        raftLog.accepted(append("n2", 2, 2, entry(1, 1), entry(2, 2)));
        raftLog.checkFiles("n1", new RaftLogContents(1, new EntryId(1, 1), new TreeMap<>(Map.of(1L, 1L)), 0, null), 2);
        raftLog.checkFiles("n1", new RaftLogContents(0, EntryId.START, new TreeMap<>(), 0, null), 2);
        assertEquals(List.of(), observations.violations());
    }

    @Test
    void shouldReportAConfigurationOlderThanThatOfTheStore() {
        append("n1", 1, 0, entry(1, THREE), entry(2, JOINT), entry(3, FOUR));
        raftLog.checkConfiguration("n2", FOUR, THREE, 1);
        assertEquals(List.of(), observations.violations(), "a newer one is normal");
        raftLog.checkConfiguration("n2", THREE, FOUR, 3);
        expectViolation("old configuration");
    }

    @Test
    void shouldKeepAConfigurationInForceUntilTheNextIsCommitted() {
        raftLog.accepted(append("n1", 1, 1, entry(1, THREE), entry(2, JOINT)));
        assertEquals(List.of(THREE, JOINT), raftLog.configurationsInForce());
        raftLog.accepted(append("n1", 1, 2, entry(1, THREE), entry(2, JOINT)));
        assertEquals(List.of(JOINT), raftLog.configurationsInForce());
    }

    private ObservedRaftLog.Append append(String leader, long term, long commit, ObservedRaftLog.Sent... entries) {
        ObservedRaftLog.Append append =
                new ObservedRaftLog.Append(leader, term, EntryId.START, List.of(entries), commit);
        raftLog.sent(append);
        return append;
    }

    private static ObservedRaftLog.Sent entry(long term, long index) {
        return new ObservedRaftLog.Sent(new EntryId(term, index), 0, null);
    }

    private static ObservedRaftLog.Sent entry(long index, Configuration configuration) {
        return new ObservedRaftLog.Sent(new EntryId(1, index), 0, configuration);
    }

    private static Configuration voters(long... ids) {
        return new Configuration(
                LongStream.of(ids)
                        .mapToObj(id -> new Participant(id, "n" + id + ":1", true))
                        .toList(),
                List.of());
    }

    private void expectViolation(String words) {
        assertTrue(observations.violations().toString().contains(words), observations.violations()::toString);
    }
}
