package io.cairn.consensus.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.LeaderTransfer.Result;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.health.ScriptedHealth;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.TermResponse;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.SpareTable;
import io.cairn.store.state.StoreMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

class LeaderTransfersTest {
    private final SimulatedTime time = new SimulatedTime();
    private final ScriptedRaft raft = new ScriptedRaft();
    private final PeerCalls calls =
            new PeerCalls((address, request, timeout, quick) -> respond(), 1, () -> 0, Long::toString);
    private ClusterState cluster = StoreMetadata.EMPTY;
    private final ScriptedHealth health = new ScriptedHealth(raft, calls, () -> cluster, time);
    private final LeaderTransfers moves =
            new LeaderTransfers(1, raft, health.check, ScriptedHealth.LIMITS, time, time.newScheduler());
    private boolean stopped;
    private boolean applyStalled;
    private long syncMillis;

    private CompletableFuture<byte[]> respond() {
        return stopped
                ? CompletableFuture.failedFuture(new IOException("connection refused"))
                : CompletableFuture.completedFuture(PeerResponse.newBuilder()
                        .setResponder(2)
                        .setTerm(TermResponse.newBuilder()
                                .setApplyStalled(applyStalled)
                                .setSyncMillis(syncMillis))
                        .build()
                        .toByteArray());
    }

    @BeforeEach
    void lead() {
        raft.leader = 1;
        raft.replication.put(2L, ReplicationState.IN_SYNC);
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

    /** The voter would be elected, serve no requests, and step down again. */
    @Test
    void shouldNotTransferToAVoterThatHasStoppedApplyingEntries() {
        applyStalled = true;
        assertEquals("2 has stopped applying entries", refusal());
    }

    @Test
    void shouldNotTransferToAVoterWithAMuchSlowerDisk() {
        syncMillis = 700;
        health.run(ScriptedHealth.LIMITS.tick());
        assertEquals("2 has a much slower disk than the leader: a sync takes at least 700 ms", refusal());
    }

    @ParameterizedTest
    @CsvSource({"2, 200", "700, 700", "700, 1400", "700, 2"})
    void shouldTransferToAVoterWhoseDiskIsFastOrNotMuchSlower(long leaderMillis, long voterMillis) {
        health.sync = Duration.ofMillis(leaderMillis);
        syncMillis = voterMillis;
        health.run(ScriptedHealth.LIMITS.tick());
        moves.transfer(2);
        time.advance(Duration.ZERO);
        assertEquals(List.of(2L), raft.transferred);
    }

    /** A leader that has just started may have an equally slow disk. */
    @Test
    void shouldNotCompareDisksBeforeItHasMeasuredItsOwn() {
        health.sync = Duration.ZERO;
        syncMillis = 700;
        moves.transfer(2);
        time.advance(Duration.ZERO);
        assertEquals(List.of(2L), raft.transferred);
    }

    /** The operator has to transfer leadership to the member with the correct data, whichever disk it has. */
    @Test
    void shouldTransferToAVoterWithASlowDiskWhileTheDataIsDisputed() {
        ClusterMetadata disputed = new ClusterMetadata(
                Configuration.EMPTY,
                List.of(),
                List.of(),
                List.of(CheckStatus.DISPUTE),
                List.of(),
                CheckStatus.NONE,
                SpareTable.NONE);
        cluster = StoreMetadata.EMPTY.with(disputed, DedupTable.NONE);
        syncMillis = 700;
        moves.transfer(2);
        time.advance(Duration.ZERO);
        assertEquals(List.of(2L), raft.transferred);
    }

    @Test
    void shouldTransferToVotersOnly() {
        assertEquals(Result.BAD_TRANSFEREE, moves.transfer(3).join());
        assertEquals(Result.BAD_TRANSFEREE, moves.transfer(99).join());
        assertEquals(Result.DONE, moves.transfer(1).join());
        assertEquals(List.of(), raft.transferred);
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "IN_SYNC")
    void shouldNotTransferToAVoterThatCannotTakeTheNextEntry(ReplicationState state) {
        raft.replication.put(2L, state);
        assertEquals("2 " + ScriptedHealth.problem(state), refusal());
    }

    @Test
    void shouldNotTransferToAVoterThatHasJustStopped() {
        stopped = true;
        assertEquals("2 does not respond", refusal());
    }

    private String refusal() {
        CompletableFuture<Result> moved = moves.transfer(2);
        time.advance(Duration.ofSeconds(4));
        assertEquals(List.of(), raft.transferred);
        Throwable failure = assertThrows(CompletionException.class, () -> moved.getNow(null))
                .getCause();
        return ((MemberChangeException) failure).detail();
    }

    @Test
    void shouldWaitBrieflyForAVoterThatIsCatchingUp() {
        raft.replication.put(2L, ReplicationState.UNKNOWN);
        moves.transfer(2);
        time.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), raft.transferred);
        raft.replication.put(2L, ReplicationState.IN_SYNC);
        time.advance(Duration.ofMillis(100));
        assertEquals(List.of(2L), raft.transferred);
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
        assertEquals(Result.TIMED_OUT, health.await(moves.transfer(2)));
    }
}
