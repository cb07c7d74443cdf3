package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.LeaderTransfer.Result;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderMovesTest {
    private final SimulatedTime time = new SimulatedTime();
    private final ScriptedRaft raft = new ScriptedRaft();
    private final LeaderMoves moves = new LeaderMoves(1, raft, time, time.newScheduler());

    @BeforeEach
    void lead() {
        raft.leader = 1;
        raft.configuration = new Configuration(
                List.of(
                        new Participant(1, "h:1", true),
                        new Participant(2, "h:2", true),
                        new Participant(3, "h:3", false)),
                List.of());
    }

    @Test
    void shouldRejectATransferWhenNotTheLeader() {
        raft.leader = 2;
        assertEquals(Result.NOT_LEADER, moves.transfer(2).join());
        assertEquals(Result.NOT_LEADER, moves.transfer(99).join());
        assertEquals(List.of(), raft.transferred);
    }

    @Test
    void shouldTransferToVotersOnly() {
        assertEquals(Result.BAD_TRANSFEREE, moves.transfer(3).join());
        assertEquals(Result.BAD_TRANSFEREE, moves.transfer(99).join());
        assertEquals(Result.DONE, moves.transfer(1).join());
        assertEquals(List.of(), raft.transferred);
    }

    @Test
    void shouldWaitUntilTheTargetIsKnownToLead() throws Exception {
        CompletableFuture<Result> moved = moves.transfer(2);
        time.advance(Duration.ofSeconds(1));
        assertEquals(List.of(2L), raft.transferred);
        assertEquals(false, moved.isDone());
        raft.leader = 2;
        time.advance(Duration.ofSeconds(1));
        assertEquals(Result.DONE, moved.getNow(null));
    }

    @Test
    void shouldTimeOutWhenTheTargetNeverLeads() {
        CompletableFuture<Result> moved = moves.transfer(2);
        time.advance(Duration.ofSeconds(8));
        assertEquals(Result.TIMED_OUT, moved.getNow(null));
    }

    @Test
    void shouldReportATimeoutWhenTheTransferFails() {
        raft.transfer = CompletableFuture.failedFuture(new IllegalStateException("no"));
        assertEquals(Result.TIMED_OUT, moves.transfer(2).join());
    }
}
