package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.consensus.ratis.workaround.RaftCallGuard;
import io.cairn.consensus.transport.RemoteFailureException;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a follower with a real Raft log. The test counts the follower's directory fsyncs and can block them. */
class RaftCallGuardIT {
    private static final long CLUSTER = 9;
    private static final long OWN = 1;
    private static final long LEADER = 2;
    private static final long TERM = 5;

    private final int port = Ports.free();
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile CompletableFuture<?> disk = CompletableFuture.completedFuture(null);
    private final Delivered delivered = new Delivered();
    private RatisServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        server = new RatisServer(
                new RatisServer.Options(folder, OWN, "127.0.0.1", port, Duration.ofHours(1)),
                delivered.connections(),
                CLUSTER,
                new Configuration(
                        List.of(
                                new Participant(OWN, "127.0.0.1:" + port, true),
                                new Participant(LEADER, "127.0.0.1:" + port, true)),
                        List.of()),
                new TermDurability(delivered::failed, directory -> {
                    syncs.incrementAndGet();
                    disk.join();
                }));
        server.start(CLUSTER);
    }

    @AfterEach
    void stop() throws IOException {
        disk.complete(null);
        server.close();
    }

    private static MessageLite request(RpcMethod method, long to, long term) {
        AppendEntriesRequestProto heartbeat = new ForgedHeartbeat(CLUSTER, term, LEADER, to, 0)
                .request().toBuilder().setLeaderCommit(-1).build();
        RaftRpcRequestProto header = heartbeat.getServerRequest();
        return switch (method) {
            case APPEND_ENTRIES ->
                heartbeat.toBuilder()
                        .addEntries(LogEntryProto.newBuilder()
                                .setTerm(term)
                                .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance()))
                        .build();
            case REQUEST_VOTE ->
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setCandidateTerm(term)
                        .build();
            case INSTALL_SNAPSHOT -> new ForgedInstall(CLUSTER, term, LEADER, to, 10).request();
            case START_ELECTION ->
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header)
                        .build();
            default -> heartbeat;
        };
    }

    private byte[] send(RpcMethod method) {
        return assertDoesNotThrow(() -> ScriptedPeer.send(port, method, request(method, OWN, TERM)));
    }

    private void assertRefused(String why, RpcMethod method, long to, long term) {
        String message = assertThrows(
                        RemoteFailureException.class, () -> ScriptedPeer.send(port, method, request(method, to, term)))
                .getMessage();
        assertTrue(message.contains(why), message);
    }

    /** Returns once the request is waiting for the disk. */
    private CompletableFuture<?> sendToSlowDisk(RpcMethod method) {
        return sendToSlowDisk(method, request(method, OWN, TERM));
    }

    private CompletableFuture<?> sendToSlowDisk(RpcMethod method, MessageLite request) {
        int before = syncs.get();
        disk = new CompletableFuture<>();
        CompletableFuture<?> reply =
                CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> ScriptedPeer.send(port, method, request)));
        Await.until("it needs the disk", () -> syncs.get() > before);
        return reply;
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CALL", "QUICK_CALL", "PING"})
    void shouldAdmitOnlyRequestsForThisIdentityOnceItHasJoined(RpcMethod method) {
        assertRefused(RaftCallGuard.NOT_YET, method, OWN, TERM);
        send(RpcMethod.CALL);
        server.acceptRaftCalls();
        assertRefused("another identity", method, 3, TERM);
        assertEquals(0, server.raft().term());
        send(method);
    }

    @Test
    void shouldRejectAnInstallByALeaderOfAnOlderTerm() {
        server.acceptRaftCalls();
        send(RpcMethod.HEARTBEAT);
        assertRefused("term 4", RpcMethod.INSTALL_SNAPSHOT, OWN, TERM - 1);
    }

    @Test
    void shouldAdmitHeartbeatsButNoEntriesWhileTheDiskIsFull() {
        server.acceptRaftCalls();
        delivered.paused = OWN;
        assertRefused("not enough disk space", RpcMethod.APPEND_ENTRIES, OWN, TERM);
        send(RpcMethod.HEARTBEAT);
        delivered.paused = LEADER;
        send(RpcMethod.APPEND_ENTRIES);
        assertEquals(1, server.raft().lastIndex());
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_VOTE", "HEARTBEAT", "INSTALL_SNAPSHOT"})
    void shouldHoldAReplyUntilItsTermIsDurable(RpcMethod method) {
        server.acceptRaftCalls();

        CompletableFuture<?> reply = sendToSlowDisk(method);
        send(RpcMethod.QUICK_CALL);
        assertFalse(reply.isDone());
        disk.complete(null);
        reply.join();
    }

    /** Ratis writes its file under the division's monitor, so holding that monitor delays the write. */
    @ParameterizedTest
    @EnumSource(names = {"REQUEST_VOTE", "START_ELECTION"})
    void shouldStageTheCopyOfAVoteWithoutWaitingForRatis(RpcMethod method) {
        server.acceptRaftCalls();
        Path staged = server.raft().files().directory().resolve("raft-meta.copy.tmp");
        CompletableFuture<?> response;

        synchronized (server.raft().division()) {
            assertFalse(Files.exists(staged));
            response = CompletableFuture.runAsync(
                    () -> assertDoesNotThrow(() -> ScriptedPeer.send(port, method, request(method, OWN, TERM))));
            Await.until("its vote is staged", Duration.ofSeconds(10), () -> Files.exists(staged));
        }

        response.join();
    }

    @Test
    void shouldGrantAPreVoteWithoutTheDisk() throws IOException {
        server.acceptRaftCalls();
        CompletableFuture<?> vote = sendToSlowDisk(RpcMethod.REQUEST_VOTE);
        RequestVoteRequestProto preVote = ((RequestVoteRequestProto) request(RpcMethod.REQUEST_VOTE, OWN, TERM))
                .toBuilder().setPreVote(true).build();

        assertTrue(RequestVoteReplyProto.parseFrom(ScriptedPeer.send(port, RpcMethod.REQUEST_VOTE, preVote))
                .getServerReply()
                .getSuccess());

        assertFalse(vote.isDone());
        assertEquals(1, syncs.get());
    }

    /** Otherwise a leader would consider a follower with a slow disk dead, and its clients would wait for each sync. */
    @Test
    void shouldAnswerHeartbeatsAndApplyWhatTheyCommitWhileEntriesAreBeingWritten() throws Exception {
        server.acceptRaftCalls();
        assertTrue(sendConfigurations(0, configuration(0, OWN, LEADER)));
        AppendEntriesRequestProto next = ((AppendEntriesRequestProto) request(RpcMethod.HEARTBEAT, OWN, TERM))
                .toBuilder()
                        .setPreviousLog(TermIndex.valueOf(TERM, 0).toProto())
                        .build();
        server.raft().closeSegment();
        CompletableFuture<?> append = sendToSlowDisk(
                RpcMethod.APPEND_ENTRIES,
                next.toBuilder().addEntries(configuration(1, OWN, LEADER)).build());

        ScriptedPeer.send(
                port, RpcMethod.HEARTBEAT, next.toBuilder().setLeaderCommit(0).build());

        Await.until("it applies the first entry", () -> delivered.last.index() == 1);
        assertFalse(append.isDone());
    }

    @Test
    void shouldSyncForEveryGrantedVote() {
        server.acceptRaftCalls();
        send(RpcMethod.REQUEST_VOTE);
        send(RpcMethod.REQUEST_VOTE);
        assertEquals(2, syncs.get());
    }

    @Test
    void shouldNotAcknowledgeAResentEntryBeforeItIsDurable() throws IOException {
        server.acceptRaftCalls();
        send(RpcMethod.REQUEST_VOTE);
        CompletableFuture<?> first = sendToSlowDisk(RpcMethod.APPEND_ENTRIES);
        CompletableFuture<?> resent =
                server.guard().appendEntries((AppendEntriesRequestProto) request(RpcMethod.APPEND_ENTRIES, OWN, TERM));
        assertWaits(resent);
        disk.complete(null);
        first.join();
        resent.join();
    }

    @Test
    void shouldNotInstallWhileEntriesAreBeingWritten() throws IOException {
        server.acceptRaftCalls();
        send(RpcMethod.REQUEST_VOTE);
        CompletableFuture<?> first = sendToSlowDisk(RpcMethod.APPEND_ENTRIES);
        CompletableFuture<?> install =
                server.guard().installSnapshot(new ForgedInstall(CLUSTER, TERM, LEADER, OWN, 10).request());
        assertWaits(install);
        disk.complete(null);
        first.join();
        install.join();
    }

    /** Ratis checks an append's term under its lock, but adds the entries after releasing it. */
    @Test
    void shouldNotVoteAgainstAnEntryThatItIsAboutToAcknowledge() throws Exception {
        server.acceptRaftCalls();
        CompletableFuture<byte[]> append;
        CompletableFuture<RequestVoteReplyProto> vote;
        AutoCloseableLock log = ((RaftLogBase) server.raft().division().getRaftLog()).writeLock();
        try (log) {
            append = sendAsync(RpcMethod.APPEND_ENTRIES, TERM);
            Await.until("the append has passed its check", () -> server.raft().term() == TERM);
            vote = server.guard().requestVote((RequestVoteRequestProto) request(RpcMethod.REQUEST_VOTE, OWN, TERM + 1));
            assertWaits(vote);
        }

        assertEquals(
                AppendResult.SUCCESS,
                AppendEntriesReplyProto.parseFrom(append.join()).getResult());
        assertFalse(vote.join().getServerReply().getSuccess(), "voted for a candidate whose log lacks the entry");
    }

    /**
     * If the peer were elected without the entry, it would commit a different entry at that index, and then still
     * acknowledge the original entry.
     */
    @Test
    void shouldNotCampaignWithoutAnEntryThatItIsAboutToAcknowledge() throws Exception {
        server.acceptRaftCalls();
        CompletableFuture<byte[]> append;
        CompletableFuture<?> transfer;
        AutoCloseableLock log = ((RaftLogBase) server.raft().division().getRaftLog()).writeLock();
        try (log) {
            append = sendAsync(RpcMethod.APPEND_ENTRIES, TERM);
            Await.until("the append has passed its check", () -> server.raft().term() == TERM);
            transfer = startElection(TERM);
            assertWaits(transfer);
        }
        append.join();
        transfer.join();
    }

    /**
     * The segment file may still have the old entries, which a restart would apply if the commit index covered them.
     */
    @Test
    void shouldNeitherCommitNorCampaignWhileItReplacesEntries() throws Exception {
        server.acceptRaftCalls();
        assertTrue(sendConfigurations(1, configuration(0, OWN, LEADER), configuration(1, OWN, LEADER)));
        ScriptedPeer.send(port, RpcMethod.HEARTBEAT, request(RpcMethod.HEARTBEAT, OWN, TERM + 1));
        AppendEntriesRequestProto next = (AppendEntriesRequestProto) request(RpcMethod.HEARTBEAT, OWN, TERM + 1);
        AppendEntriesRequestProto replacing = next.toBuilder()
                .setPreviousLog(TermIndex.valueOf(TERM, 0).toProto())
                .addEntries(configuration(1, OWN, LEADER).toBuilder().setTerm(TERM + 1))
                .build();
        AppendEntriesRequestProto heartbeat = next.toBuilder()
                .setPreviousLog(TermIndex.valueOf(TERM + 1, 1).toProto())
                .setLeaderCommit(1)
                .build();

        CompletableFuture<?> append = sendToSlowDisk(RpcMethod.APPEND_ENTRIES, replacing);
        ScriptedPeer.send(port, RpcMethod.HEARTBEAT, heartbeat);
        assertEquals(0, server.raft().commit());
        assertWaits(startElection(TERM + 1));

        disk.complete(null);
        append.join();
        ScriptedPeer.send(port, RpcMethod.HEARTBEAT, heartbeat);
        assertEquals(2, server.raft().commit());
    }

    private CompletableFuture<byte[]> sendAsync(RpcMethod method, long term) {
        return CompletableFuture.supplyAsync(
                () -> assertDoesNotThrow(() -> ScriptedPeer.send(port, method, request(method, OWN, term))),
                task -> DaemonThreads.start("caller", task));
    }

    private CompletableFuture<?> startElection(long term) throws IOException {
        return server.guard()
                .startElection((StartLeaderElectionRequestProto) request(RpcMethod.START_ELECTION, OWN, term));
    }

    /** A call that did not wait for the disk would be complete well within this time. */
    private static void assertWaits(CompletableFuture<?> call) {
        assertThrows(TimeoutException.class, () -> call.get(200, TimeUnit.MILLISECONDS));
    }

    /** Requests on a closed connection may still arrive after later requests on the new connection. */
    @Test
    void shouldKeepItsConfigurationWhenAnEarlierRequestArrivesLate() throws Exception {
        server.acceptRaftCalls();
        assertTrue(sendConfigurations(2, configuration(0, OWN, LEADER), configuration(1, OWN, LEADER, 3)));
        sendConfigurations(1, configuration(0, OWN, LEADER));
        assertEquals(3, server.raft().configuration().current().size(), "after a late append");
    }

    @Test
    void shouldLetANewLeaderNumberItsRequestsAfresh() throws Exception {
        server.acceptRaftCalls();
        assertTrue(sendConfigurations(1000, configuration(0, OWN, LEADER)));
        ScriptedPeer.send(port, RpcMethod.INSTALL_SNAPSHOT, request(RpcMethod.INSTALL_SNAPSHOT, OWN, TERM + 1));
        assertEquals(TERM + 1, server.raft().term());
    }

    private boolean sendConfigurations(long callId, LogEntryProto... entries) throws Exception {
        AppendEntriesRequestProto.Builder append =
                new ForgedHeartbeat(CLUSTER, TERM, LEADER, OWN, 0).request().toBuilder();
        append.setLeaderCommit(-1)
                .addAllEntries(List.of(entries))
                .getServerRequestBuilder()
                .setCallId(callId);
        return ForgedHeartbeat.isTaken(append.build(), port);
    }

    private LogEntryProto configuration(long index, long... voters) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(TERM).setIndex(index);
        for (long voter : voters) {
            entry.getConfigurationEntryBuilder()
                    .addPeers(RaftIds.peer(new Participant(voter, "127.0.0.1:" + port, true))
                            .getRaftPeerProto());
        }
        return entry.build();
    }
}
