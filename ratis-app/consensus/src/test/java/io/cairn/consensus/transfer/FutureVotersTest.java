package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.cluster.AddMember;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FutureVotersTest {
    private static final Participant VOTER = new Participant(2, "h:2", true);
    private static final long JOINER = 4;

    @TempDir
    Path directory;

    private final ScriptedRaft raft = new ScriptedRaft();
    private AppliedEntries entries;

    @BeforeEach
    void haveAJoiner() throws IOException {
        entries = new AppliedEntries(directory);
        raft.silentMillis.putAll(Map.of(1L, 0L, VOTER.id(), 0L));
        raft.configuration = new Configuration(
                List.of(new Participant(1, "h:1", true), VOTER, new Participant(JOINER, "h:4", false)), List.of());
        entries.store().applyConfiguration(entries.next(), raft.configuration);
    }

    @AfterEach
    void close() {
        entries.close();
    }

    private boolean includes(long member) {
        return FutureVoters.includes(member, raft, entries.store().cluster());
    }

    @Test
    void shouldCountAReplacementOnlyWhileAVoterIsDownAndUntilItHasJoined() {
        assertTrue(includes(VOTER.id()));
        assertFalse(includes(JOINER));
        raft.replication.put(VOTER.id(), ReplicationState.UNREACHABLE);
        assertTrue(includes(JOINER));
        entries.store()
                .apply(
                        entries.next(),
                        new Batch(
                                1,
                                1,
                                1,
                                1,
                                List.of(Envelope.of(new PublishMember(JOINER, "n4", List.of(), List.of())))));
        assertFalse(includes(JOINER));
    }

    @Test
    void shouldCountAnInvitedMemberOnlyIfItWasAddedAsAVoter() {
        entries.store()
                .apply(
                        entries.next(),
                        new Batch(
                                1,
                                1,
                                1,
                                1,
                                List.of(
                                        Envelope.of(new AddMember(5, "", List.of("http://h:5"), false, 9)),
                                        Envelope.of(new AddMember(6, "", List.of("http://h:6"), true, 9)))));
        raft.replication.put(VOTER.id(), ReplicationState.UNREACHABLE);
        assertTrue(includes(5));
        assertFalse(includes(6));
    }
}
