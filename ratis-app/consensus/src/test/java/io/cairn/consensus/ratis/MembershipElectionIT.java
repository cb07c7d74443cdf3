package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.Role;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer 1 has a real Raft log. The test forges the requests of its leader, peer 2. Indices are in Ratis' numbering. */
class MembershipElectionIT {
    private static final long CLUSTER = 9;
    private static final long OWN = 1;
    private static final long STRANGER = 7;
    private static final long TERM = 1;
    private static final TermIndex FIRST = TermIndex.valueOf(TERM, 0);

    /** The point at which Ratis has added a request's entries to its Raft log, and has released its monitor. */
    private static final String AFTER_LOG_APPEND = "RaftServerImpl.appendEntries.logComplete";

    /** How long to wait for a commit that must not happen. Without the workaround, it happens within milliseconds. */
    private static final Duration COMMIT_WAIT = Duration.ofMillis(500);

    @TempDir
    Path directory;

    private final int port = Ports.free();
    private final Delivered delivered = new Delivered();
    private RatisServer server;
    private long callId;

    /** Starts the peer with one entry and with timeouts too long to expire. A negative id denotes a listener. */
    private void start(long... members) throws Exception {
        open(members);
        append(null, entry(TERM, 0, members, new long[0]));
    }

    private void open(long... members) throws IOException {
        server = delivered.raft(
                new RatisServer.Options(directory, OWN, "127.0.0.1", port, Duration.ofHours(1)),
                CLUSTER,
                new Configuration(participants(members), List.of()));
        server.start(CLUSTER);
        server.acceptRaftCalls();
    }

    private void restart() throws IOException {
        server.close();
        delivered.failures.clear();
        open(OWN, 2, 3);
    }

    @AfterEach
    void stop() throws IOException {
        CodeInjectionForTesting.remove(AFTER_LOG_APPEND);
        List<String> failures = List.copyOf(delivered.failures);
        server.close();
        assertEquals(List.of(), failures);
    }

    @ParameterizedTest
    @ValueSource(longs = {OWN, -OWN})
    void shouldVoteForAStrangerByTermAndLogAlone(long own) throws Exception {
        start(own, 2, 3);
        assertFalse(votes(STRANGER, 2, TermIndex.valueOf(0, 0)), "its log is behind");
        assertTrue(votes(STRANGER, 2, FIRST));
        assertTrue(votes(STRANGER, 2, FIRST), "the same candidate again");
        assertFalse(votes(STRANGER, 1, FIRST), "an earlier term");
    }

    @ParameterizedTest
    @ValueSource(longs = {OWN, -OWN})
    void shouldVoteOnceInATermEvenAfterARestart(long own) throws Exception {
        start(own, 2, 3);
        assertTrue(votes(STRANGER, 2, FIRST));
        assertFalse(votes(3, 2, FIRST));
        assertTrue(votes(3, 3, FIRST));
        assertFalse(votes(STRANGER, 3, FIRST));
        assertTrue(votes(STRANGER, 4, FIRST));
        restart();
        assertFalse(votes(3, 4, FIRST));
        assertFalse(votes(STRANGER + 1, 4, FIRST));
    }

    @Test
    void shouldRejectTheOldLeaderAfterAVoteForAStranger() throws Exception {
        start(OWN, 2, 3);
        assertTrue(votes(STRANGER, 2, FIRST));
        assertFalse(new ForgedHeartbeat(CLUSTER, TERM, 2, OWN, 0).heardAt(port));
    }

    /**
     * A peer with a full disk receives no newer configuration until it reports its disk status to the leader. The
     * leader may need that peer for a quorum.
     */
    @Test
    void shouldLearnTheAddressOfALeaderThatIsNotInItsConfiguration() throws Exception {
        start(OWN, 2, 3);
        AppendEntriesRequestProto.Builder heartbeat =
                new ForgedHeartbeat(CLUSTER, 2, STRANGER, OWN, 9).request().toBuilder();
        heartbeat.getCommitInfosBuilder(0).getServerBuilder().setAddress("n7:2380");
        assertNull(server.raft().address(STRANGER));

        assertTrue(ForgedHeartbeat.isTaken(heartbeat.build(), port));

        assertEquals("n7:2380", server.raft().address(STRANGER));
        assertTrue(votes(3, 3, FIRST));
        assertNull(server.raft().address(STRANGER), "it leads no longer");
    }

    /** Otherwise a removed member could depose a healthy leader. */
    @Test
    void shouldGiveAStrangerNoPreVoteWhileItHearsALeader() throws Exception {
        start(OWN, 2, 3);
        assertFalse(grants(request(STRANGER, TERM, FIRST).setPreVote(true)));
        restart();
        assertTrue(grants(request(STRANGER, TERM, FIRST).setPreVote(true)));
        assertEquals(TERM, server.raft().term());
    }

    @Test
    void shouldMakeALearnerAVoterWithTheJointConfiguration() throws Exception {
        start(-OWN, 2, 3);
        assertEquals(Role.LISTENER, server.raft().role());
        append(FIRST, entry(TERM, 1, new long[] {OWN, 2, 3}, new long[] {-OWN, 2, 3}));
        assertEquals(Role.FOLLOWER, server.raft().role());
        restart();
        assertTrue(campaigns(TermIndex.valueOf(TERM, 1)));
    }

    @Test
    void shouldBeALearnerAgainIfItsPromotionIsAbandoned() throws Exception {
        start(-OWN, 2, 3);
        append(FIRST, entry(TERM, 1, new long[] {OWN, 2, 3}, new long[] {-OWN, 2, 3}));
        append(FIRST, entry(TERM + 1, 1, new long[] {-OWN, 2, 3}, new long[0]));
        assertEquals(Role.LISTENER, server.raft().role());
    }

    /** Ratis would shut the leaving voter down at its first campaign, but the old majority may need its vote. */
    @Test
    void shouldLetALeavingVoterVoteButNotCampaign() throws Exception {
        start(OWN, 2, 3);
        append(FIRST, entry(TERM, 1, new long[] {2, 3, 4}, new long[] {OWN, 2, 3}));
        assertFalse(campaigns(TermIndex.valueOf(TERM, 1)));
        restart();
        assertTrue(votes(4, 2, TermIndex.valueOf(TERM, 1)));
    }

    @Test
    void shouldKeepTheConfigurationsOfAnAppendThatTruncatesItsLog() throws Exception {
        start(OWN, 2, 3);
        append(FIRST, entry(TERM, 1, new long[] {OWN, 2, 3}, new long[0]));
        append(FIRST, entry(TERM + 1, 1, new long[] {OWN, 2, 3, 4}, new long[0]));
        assertEquals(4, server.raft().configuration().current().size());
    }

    /**
     * The configurations are reloaded under the division's monitor. The test holds that monitor from the moment when
     * Ratis has truncated the Raft log, which leaves Ratis time to sync and commit the new entry.
     */
    @Test
    void shouldNotCommitATruncatingAppendBeforeItsConfigurationIsInUse() throws Exception {
        start(OWN, 2, 3);
        append(FIRST, entry(TERM, 1, new long[] {OWN, 2, 3}, new long[0]));
        AppendEntriesRequestProto truncating = request(
                        FIRST, entry(TERM + 1, 1, new long[] {OWN, 2, 3, 4}, new long[0]))
                .setLeaderCommit(1)
                .build();
        AtomicReference<CompletableFuture<Void>> beforeReload = new AtomicReference<>();
        CodeInjectionForTesting.put(AFTER_LOG_APPEND, (local, remote, arguments) -> {
            CompletableFuture<Void> held = new CompletableFuture<>();
            beforeReload.set(CompletableFuture.runAsync(() -> assertNoCommitWhileHoldingMonitor(held)));
            held.join();
            return true;
        });

        assertTrue(ForgedHeartbeat.isTaken(truncating, port));

        Await.result(beforeReload.get());
        assertEquals(4, server.raft().configuration().current().size());
        assertEquals(1, server.raft().division().getRaftLog().getLastCommittedIndex());
    }

    private void assertNoCommitWhileHoldingMonitor(CompletableFuture<Void> held) {
        Division division = server.raft().division();
        synchronized (division) {
            held.complete(null);
            Await.holds("nothing is committed", COMMIT_WAIT, () -> server.raft().commit() == 0);
        }
    }

    /** A leader sends less than the follower has if a reply was lost, or if the entries do not fit in one request. */
    @Test
    void shouldKeepTheConfigurationsBeyondAnAppendThatItAlreadyHas() throws Exception {
        start(OWN, 2, 3);
        LogEntryProto resent = entry(TERM, 1, new long[] {OWN, 2, 3}, new long[0]);
        append(FIRST, resent);
        append(TermIndex.valueOf(TERM, 1), entry(TERM, 2, new long[] {OWN, 2, 3, 4}, new long[0]));
        append(FIRST, resent);
        assertEquals(4, server.raft().configuration().current().size());
    }

    private boolean campaigns(TermIndex last) throws IOException {
        StartLeaderElectionRequestProto transfer = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(2))
                .setLeaderLastEntry(last.toProto())
                .build();
        return StartLeaderElectionReplyProto.parseFrom(ScriptedPeer.send(port, RpcMethod.START_ELECTION, transfer))
                .getServerReply()
                .getSuccess();
    }

    private boolean votes(long candidate, long term, TermIndex last) throws IOException {
        return grants(request(candidate, term, last));
    }

    private static RequestVoteRequestProto.Builder request(long candidate, long term, TermIndex last) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(candidate))
                .setCandidateTerm(term)
                .setCandidateLastEntry(last.toProto());
    }

    private boolean grants(RequestVoteRequestProto.Builder request) throws IOException {
        return RequestVoteReplyProto.parseFrom(ScriptedPeer.send(port, RpcMethod.REQUEST_VOTE, request.build()))
                .getServerReply()
                .getSuccess();
    }

    private static RaftRpcRequestProto header(long sender) {
        return new ForgedHeartbeat(CLUSTER, TERM, sender, OWN, 0).request().getServerRequest();
    }

    private void append(@Nullable TermIndex previous, LogEntryProto entry) throws Exception {
        assertTrue(ForgedHeartbeat.isTaken(request(previous, entry).build(), port));
    }

    private AppendEntriesRequestProto.Builder request(@Nullable TermIndex previous, LogEntryProto entry) {
        AppendEntriesRequestProto.Builder append = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(2).toBuilder().setCallId(++callId))
                .setLeaderTerm(entry.getTerm())
                .setLeaderCommit(-1)
                .addEntries(entry);
        if (previous != null) {
            append.setPreviousLog(previous.toProto());
        }
        return append;
    }

    private static LogEntryProto entry(long term, long index, long[] current, long[] previous) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder()
                .addAllPeers(peers(current, true))
                .addAllListeners(peers(current, false))
                .addAllOldPeers(peers(previous, true))
                .addAllOldListeners(peers(previous, false));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
    }

    private static List<RaftPeerProto> peers(long[] members, boolean voters) {
        return participants(members).stream()
                .filter(member -> member.voter() == voters)
                .map(member -> RaftIds.peer(member).getRaftPeerProto())
                .toList();
    }

    private static List<Participant> participants(long[] members) {
        return LongStream.of(members)
                .mapToObj(id -> new Participant(Math.abs(id), "127.0.0.1:1", id > 0))
                .toList();
    }
}
