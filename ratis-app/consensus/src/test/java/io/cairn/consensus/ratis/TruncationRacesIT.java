package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.consensus.ratis.workaround.RaftCallGuard;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * While an append replaces entries, neither a heartbeat of a later leader nor this peer's own election may move the commit
 * index. Peer 1 is real, and the others are scripted. Indices are in Ratis' numbering.
 */
class TruncationRacesIT {
    private static final long CLUSTER = 9;
    private static final String BEFORE_TERM_CHECK = "RaftServerImpl.appendEntries";

    @TempDir
    Path directory;

    private final int port = Ports.free();
    private final AtomicLong callIds = new AtomicLong();
    private final Delivered delivered = new Delivered();
    private final CompletableFuture<Void> resume = new CompletableFuture<>();
    private volatile boolean othersVote;
    private List<Participant> voters = List.of();
    private RatisServer server;
    private RaftCallGuard guard;

    /** Peer 3, which accepts everything that peer 1 sends as the leader. */
    private final ScriptedPeer third = new ScriptedPeer() {
        @Override
        RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
            if (!othersVote) {
                throw new IOException("unreachable");
            }
            return super.vote(request);
        }

        @Override
        AppendEntriesReplyProto append(AppendEntriesRequestProto request) {
            int count = request.getEntriesCount();
            return AppendEntriesReplyProto.newBuilder()
                    .setTerm(request.getLeaderTerm())
                    .setFollowerCommit(-1)
                    .setMatchIndex(
                            count == 0 ? -1 : request.getEntries(count - 1).getIndex())
                    .build();
        }
    };

    private void start(int count, Duration electionTimeout) throws Exception {
        String scripted = third.listen();
        voters = LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Participant(id, id == 3 ? scripted : "127.0.0.1:" + (id == 1 ? port : id), true))
                .toList();
        server = new RatisServer(
                new RatisServer.Options(directory, 1, "127.0.0.1", port, electionTimeout),
                delivered.connections(),
                CLUSTER,
                new Configuration(voters, List.of()),
                new TermDurability(delivered::failed));
        server.start(CLUSTER);
        server.acceptRaftCalls();
        guard = server.guard();
    }

    @AfterEach
    void stop() throws IOException {
        CodeInjectionForTesting.remove(BEFORE_TERM_CHECK);
        resume.complete(null);
        server.close();
        third.close();
    }

    /**
     * Reproduces figure 8 of the Raft paper. Peer 2 leads term 1. Peer 3 leads term 2 without having entry 1. Peer 2
     * then leads term 3 and commits entry 1.
     */
    @Test
    void shouldNotReplaceAnEntryThatAHeartbeatHasCommitted() throws Exception {
        start(5, Duration.ofHours(1));
        TermIndex committed = TermIndex.valueOf(1, 1);
        guard.appendEntries(append(2, 1, null, 0, 1)).join();
        RaftLogBase log = (RaftLogBase) server.raft().division().getRaftLog();
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        CodeInjectionForTesting.put(BEFORE_TERM_CHECK, (local, remote, arguments) -> {
            if (((AppendEntriesRequestProto) arguments[1]).getLeaderTerm() == 3) {
                admitted.complete(null);
                resume.join();
            }
            return true;
        });

        // The heartbeat's thread is descheduled before its term check, and the late append's thread after it.
        AppendEntriesRequestProto commit =
                append(2, 3, committed).toBuilder().setLeaderCommit(1).build();
        FutureTask<?> heartbeat = inThread(() -> guard.heartbeat(commit).join());
        admitted.get(30, TimeUnit.SECONDS);
        FutureTask<?> late;
        AutoCloseableLock descheduled = log.writeLock();
        try (descheduled) {
            late = inThread(() -> guard.appendEntries(append(3, 2, TermIndex.valueOf(1, 0), 1))
                    .join());
            within(1, () -> server.raft().term() == 2);
            resume.complete(null);
            within(1, () -> delivered.last.index() == 2);
        }
        heartbeat.get();
        late.get();

        assertTrue(
                log.getLastCommittedIndex() < 1 || log.contains(committed),
                "applied " + committed + ", but the log now has " + log.getTermIndex(1) + " at the commit index");
    }

    /** When Ratis votes, it creates a new follower state, which does not know of the append in progress. */
    @Test
    void shouldNotLeadWhileItReplacesEntries() throws Exception {
        start(3, Duration.ofMillis(300));
        ScriptedPeer.send(port, RpcMethod.HEARTBEAT, append(2, 1, null));
        guard.appendEntries(append(2, 1, null, 0, 1, 2, 3)).join();
        holdLogThread();
        guard.appendEntries(append(3, 2, TermIndex.valueOf(1, 0), 1));
        CompletableFuture<RequestVoteReplyProto> vote = guard.requestVote(RequestVoteRequestProto.newBuilder()
                .setServerRequest(append(2, 3, null).getServerRequest())
                .setCandidateTerm(3)
                .setCandidateLastEntry(TermIndex.valueOf(2, 1).toProto())
                .build());

        // Peer 2 dies, and peer 3 votes for this one.
        othersVote = true;
        within(3, () -> delivered.last.index() > 1);

        RaftLogFiles files = RatisLog.files(directory, CLUSTER);
        long stored = files.commitIndex();
        if (stored > 1) {
            assertEquals(
                    server.raft()
                            .division()
                            .getRaftLog()
                            .getTermIndex(stored - 1)
                            .getTerm(),
                    files.read(0, null).term(stored),
                    "the term of the entry that it has committed as the leader, and of the one that a restart would"
                            + " apply");
        }
        assertFalse(vote.isDone(), "voted before the entries were replaced");
        resume.complete(null);
        assertTrue(vote.join().getServerReply().getSuccess());
        Await.until("it leads once they are", server.raft()::leadsReady);
    }

    /**
     * Blocks the thread that writes the Raft log, as a slow truncation would. To do so, appends another entry of term 1
     * and blocks in that entry's callback.
     */
    private void holdLogThread() throws Exception {
        RaftLog log = server.raft().division().getRaftLog();
        Thread test = Thread.currentThread();
        boolean held = false;
        while (!held) {
            CompletableFuture<Boolean> onLogThread = new CompletableFuture<>();
            log.appendEntry(append(2, 1, null, log.getNextIndex()).getEntries(0))
                    .thenRun(() -> {
                        // If the entry is synced before the callback is added, the test's own thread runs it.
                        onLogThread.complete(!Thread.currentThread().equals(test));
                        if (onLogThread.join()) {
                            resume.join();
                        }
                    });
            held = onLogThread.get(30, TimeUnit.SECONDS);
        }
    }

    private AppendEntriesRequestProto append(long leader, long term, TermIndex previous, long... indices) {
        AppendEntriesRequestProto.Builder request = new ForgedHeartbeat(CLUSTER, term, leader, 1, 0)
                .request().toBuilder().setLeaderCommit(-1);
        request.getServerRequestBuilder().setCallId(callIds.incrementAndGet());
        if (previous != null) {
            request.setPreviousLog(previous.toProto());
        }
        for (long index : indices) {
            LogEntryProto.Builder entry =
                    request.addEntriesBuilder().setTerm(term).setIndex(index);
            voters.forEach(voter -> entry.getConfigurationEntryBuilder()
                    .addPeers(RaftIds.peer(voter).getRaftPeerProto()));
        }
        return request.build();
    }

    private static FutureTask<?> inThread(Callable<?> call) {
        FutureTask<?> task = new FutureTask<>(call);
        DaemonThreads.start("caller", task);
        return task;
    }

    /**
     * Waits long enough for the race to occur. A timeout is not a failure, because the queue should prevent the race.
     */
    private static void within(int seconds, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Await.until("the race has had its time", () -> condition.getAsBoolean() || System.nanoTime() - deadline > 0);
    }
}
