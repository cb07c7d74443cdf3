package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.health.ScriptedHealth;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.state.StoreMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderHandoverTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final ScriptedRaft raft = new ScriptedRaft();
    private final SimulatedTime time = new SimulatedTime();
    private final ScriptedHealth health =
            new ScriptedHealth(raft, ScriptedHealth.respondingMembers(), () -> StoreMetadata.EMPTY, time);

    private void handOver() {
        new LeaderTransfers(1, raft, health.check, ScriptedHealth.LIMITS, time, time.newScheduler())
                .handOver(health.monitor.current());
    }

    @BeforeEach
    void lead() {
        raft.leader = 1;
        raft.configuration = new Configuration(
                List.of(
                        new Participant(1, "h:1", true),
                        new Participant(2, "h:2", true),
                        new Participant(3, "h:3", true),
                        new Participant(4, "h:4", false)),
                List.of());
        raft.silentMillis.putAll(Map.of(2L, 10L, 3L, 500L, 4L, 10L));
        raft.commits.putAll(Map.of(2L, 90L, 3L, 100L, 4L, 100L));
    }

    @Test
    void shouldChooseTheMostUpToDateVoter() {
        handOver();
        assertEquals(List.of(3L), raft.transferred);
    }

    @Test
    void shouldPreferAVoterThatCanTakeTheNextEntry() {
        raft.replication.put(3L, ReplicationState.STALLED);
        handOver();
        assertEquals(List.of(2L), raft.transferred);
    }

    /** Writes block during a transfer to an unresponsive peer. */
    @Test
    void shouldSkipSilentFollowers() {
        raft.silentMillis.put(3L, ELECTION_TIMEOUT.toMillis());
        handOver();
        assertEquals(List.of(2L), raft.transferred);
    }

    @Test
    void shouldTryTheNextVoterWhenATransferFails() {
        raft.transfer = CompletableFuture.failedFuture(new IllegalStateException("no"));
        handOver();
        assertEquals(List.of(3L, 2L), raft.transferred);
    }

    /** A peer with a nearly full disk would soon have to transfer leadership again. */
    @Test
    void shouldTryPeersWithNearlyFullDisksLast() {
        health.fullDisk = 3;
        raft.transfer = CompletableFuture.failedFuture(new IllegalStateException("no"));
        handOver();
        assertEquals(List.of(2L, 3L), raft.transferred);
    }

    @Test
    void shouldNotTransferWhenNotTheLeader() {
        raft.leader = 2;
        handOver();
        assertEquals(List.of(), raft.transferred);
    }
}
