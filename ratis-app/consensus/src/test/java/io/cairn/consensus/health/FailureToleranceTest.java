package io.cairn.consensus.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.state.StoreMetadata;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Peer 1 leads five members, all of which answer heartbeats. */
class FailureToleranceTest {
    private final ScriptedRaft raft = new ScriptedRaft();
    private final ScriptedHealth health = new ScriptedHealth(
            raft, ScriptedHealth.respondingMembers(), () -> StoreMetadata.EMPTY, new SimulatedTime());

    @BeforeEach
    void lead() {
        raft.leader = 1;
        LongStream.rangeClosed(2, 5).forEach(id -> raft.silentMillis.put(id, 0L));
    }

    private static List<Participant> members(int voters) {
        return LongStream.rangeClosed(1, 5)
                .mapToObj(id -> new Participant(id, "p" + id, id <= voters))
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = "IN_SYNC", mode = EnumSource.Mode.EXCLUDE)
    void shouldCountOnlyVotersThatAreInSync(ReplicationState state) {
        raft.configuration = new Configuration(members(3), List.of());
        raft.replication.put(4L, state);
        assertEquals(1, health.monitor.observe().toleratedFailures());

        raft.replication.put(3L, state);
        assertEquals(0, health.monitor.observe().toleratedFailures());
    }

    @Test
    void shouldCountTheWeakerHalfOfAJointConfiguration() {
        raft.configuration = new Configuration(members(5), members(4));
        assertEquals(1, health.monitor.observe().toleratedFailures());
    }
}
