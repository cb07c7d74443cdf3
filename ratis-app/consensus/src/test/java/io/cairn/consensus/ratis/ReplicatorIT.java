package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.raft.HeartbeatPermit;
import io.cairn.consensus.raft.Pipelining;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real leader and a follower whose replies the test controls. Indices are in Ratis' numbering. */
class ReplicatorIT {
    private static final long CLUSTER = 9;
    private static final long FOLLOWER = 2;
    private static final Duration ROUND_TRIP = Pipelining.STEP.multipliedBy(2);

    private final Delivered delivered = new Delivered();
    private final Follower follower = new Follower();
    private final BlockingQueue<AppendEntriesRequestProto> appends = new LinkedBlockingQueue<>();
    private final Set<Long> receivedIndices = ConcurrentHashMap.newKeySet();
    private final AtomicInteger heartbeats = new AtomicInteger();

    /** The number of replies to entries that will be lost. */
    private final AtomicInteger losses = new AtomicInteger();

    private volatile UnaryOperator<AppendEntriesReplyProto.Builder> reply = UnaryOperator.identity();
    private final AtomicInteger installs = new AtomicInteger();
    private volatile InstallSnapshotResult installed = InstallSnapshotResult.IN_PROGRESS;

    /** The highest commit index that the follower has received. Overlapping requests are handled in any order. */
    private final AtomicLong commit = new AtomicLong(-1);

    /** Holds up replies to entries, and to the first heartbeat after them. */
    private volatile CompletableFuture<?> partition = CompletableFuture.completedFuture(null);

    /** Holds up replies to entries. */
    private volatile CompletableFuture<?> replies = CompletableFuture.completedFuture(null);

    /** The part of the round trip that is due to the network. */
    private volatile Duration pingDelay = ROUND_TRIP;

    private final AtomicBoolean heartbeatHeld = new AtomicBoolean();
    private RatisServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        int port = Ports.free();
        server = delivered.raft(
                new RatisServer.Options(directory, 1, "127.0.0.1", port, Duration.ofSeconds(2)),
                CLUSTER,
                new Configuration(
                        List.of(
                                new Participant(1, "127.0.0.1:" + port, true),
                                new Participant(FOLLOWER, follower.listen(), true)),
                        List.of()));
        // Every test begins with a lost reply to the first entry of the term.
        losses.set(1);
        server.start(CLUSTER);
        server.acceptRaftCalls();
        Await.until("it leads", server.raft()::leadsReady);
        // Wait until the follower has received the first commit index. Otherwise the request with that index could
        // follow a test's entry, and its reply would acknowledge the entry although the test drops the entry's own
        // reply.
        awaitFollowerCommit();
        appends.clear();
    }

    @AfterEach
    void stop() throws IOException {
        partition.complete(null);
        replies.complete(null);
        server.close();
        follower.close();
    }

    private void append(int valueBytes) throws RefusedException {
        Batch batch = new Batch(
                1, 1, 1, 1, List.of(Envelope.of(Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[valueBytes])))));
        server.raft()
                .append(
                        server.raft().term(),
                        new Entry(0, List.of(batch)),
                        EntryCodec.encode(0, List.of(BatchCodec.encode(batch))));
    }

    @Test
    void shouldSendNothingWithoutAPermit() throws Exception {
        long hour = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
        long term = server.raft().term();
        server.raft().permitHeartbeats(new HeartbeatPermit(term + 1, hour));
        append(1);

        Await.until("the follower is silent", () -> server.raft().silentMillis(FOLLOWER) > 2500);
        assertEquals(List.of(), List.copyOf(appends));

        server.raft().permitHeartbeats(new HeartbeatPermit(term, hour));
        Await.until("the entry is sent", () -> !appends.isEmpty());
    }

    private void awaitFollowerCommit() {
        Await.until(
                "the follower knows of the commit",
                () -> commit.get() == server.raft().lastIndex() - 1);
    }

    /**
     * A distant follower learns of a commit before the leader has its reply. Unlike a real follower, this one also
     * acknowledges a request while it is still parsing an earlier one.
     */
    private void awaitCommit() {
        Await.until(
                "the follower has every entry",
                () -> receivedIndices.size() == server.raft().lastIndex());
        awaitFollowerCommit();
        Await.until(
                "the leader has committed",
                () -> server.raft().commit() == server.raft().lastIndex());
    }

    private void awaitHeartbeats() {
        int before = heartbeats.get();
        Await.until("more heartbeats", () -> heartbeats.get() >= before + 2);
    }

    @Test
    void shouldNotMistakeAFollowerThatIsSlowToRespondForADistantOne() {
        assertTrue(server.raft().roundTripNanos(1) >= ROUND_TRIP.toNanos());

        pingDelay = Duration.ZERO;

        Await.until(
                "the follower counts as nearby",
                () -> Pipelining.depth(server.raft().roundTripNanos(1)) == 1);
    }

    @Test
    void shouldResendAnEntryWhoseReplyWasLost() throws Exception {
        losses.set(2);
        append(1);
        awaitCommit();
        assertEquals(3, appends.size());
    }

    @Test
    void shouldNumberAResentRequestHigher() throws Exception {
        losses.set(1);
        append(1);
        awaitCommit();
        assertTrue(appends.take().getServerRequest().getCallId()
                < appends.take().getServerRequest().getCallId());
    }

    /** Without a new connection, the entry would be resent only at its own timeout, after a minute. */
    @Test
    @Tag("slow")
    void shouldResendAnEntrySoonAfterASilentPartition() throws Exception {
        partition = new CompletableFuture<>();
        append(1);
        Await.until("it is resent", Duration.ofSeconds(45), () -> appends.size() > 1);
    }

    @Test
    void shouldSendCommitsWithoutWaitingForTheNextHeartbeat() {
        assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
            for (int heartbeatPeriods = 0; heartbeatPeriods < 40; heartbeatPeriods++) {
                append(1);
                awaitCommit();
            }
        });
    }

    @Test
    void shouldHoldEntriesWhilePausedAndThenSendThemInBoundedRequests() throws Exception {
        delivered.paused = FOLLOWER;
        for (int mebibytes : new int[] {1, 1, 5, 0, 0}) {
            append(mebibytes << 20);
        }
        awaitHeartbeats();
        assertEquals(0, appends.size());
        delivered.paused = 0;
        awaitCommit();
        // The requests overlap, so the follower may have parsed the small one before the large one.
        assertEquals(
                List.of(2, 1, 2),
                appends.stream()
                        .sorted(Comparator.comparingLong(
                                request -> request.getPreviousLog().getIndex()))
                        .map(AppendEntriesRequestProto::getEntriesCount)
                        .toList());
    }

    /** Lets the follower accept one request, after which others may overlap, and then holds up its replies. */
    private void holdReplies() throws RefusedException {
        append(1);
        awaitCommit();
        appends.clear();
        replies = new CompletableFuture<>();
    }

    @Test
    void shouldSendEntriesAndTheirCommitToADistantFollowerWithoutWaitingForReplies() throws Exception {
        holdReplies();
        long before = server.raft().commit();

        for (int sent = 1; sent <= 3; sent++) {
            append(1);
            server.raft().expediteCommit(FOLLOWER, server.raft().lastIndex(), List.of());
            awaitFollowerCommit();
        }
        Await.until("the follower has the entries", () -> appends.size() == 3);

        assertEquals(before, server.raft().commit());
        assertEquals(before + 3, server.raft().earlyCommit());
    }

    /**
     * A Ratis follower rejects entries that it has already committed, so resending them cannot replace a lost
     * acknowledgement.
     */
    @Test
    void shouldCommitWhatTheFollowerCommittedEarlyThoughItsReplyWasLost() throws Exception {
        losses.set(Integer.MAX_VALUE);
        append(1);

        reply = honest -> honest.setFollowerCommit(server.raft().lastIndex() - 1);

        Await.until(
                "it is committed", () -> server.raft().commit() == server.raft().lastIndex());
    }

    /** Ratis logs a configuration before it adopts it. Until then, the leader cannot tell which voters are leaving. */
    @Test
    void shouldNotSendAConfigurationThatTheLeaderHasNotActivatedYet() {
        Division leader = server.raft().division();
        List<RaftPeer> both = List.copyOf(leader.getRaftConf().getCurrentPeers());
        RaftLog raftLog = leader.getRaftLog();

        raftLog.append(
                server.raft().term(),
                ServerImplUtils.newRaftConfiguration(
                        List.of(leader.getPeer()), List.of(), raftLog.getNextIndex(), both, List.of()));
        awaitHeartbeats();

        assertEquals(List.of(), List.copyOf(appends));
    }

    /**
     * Ratis reads the commit index for a reply after it has checked the term, so that index may come from a later
     * leader.
     */
    @Test
    void shouldNotCountAFollowersCommitAsAnAcknowledgement() throws Exception {
        long before = server.raft().commit();
        delivered.paused = FOLLOWER;
        append(1);
        // Such a follower accepts no request after this one.
        AtomicBoolean accepts = new AtomicBoolean(true);
        reply = honest -> honest.setFollowerCommit(server.raft().lastIndex() - 1)
                .setResult(accepts.getAndSet(false) ? AppendResult.SUCCESS : AppendResult.INCONSISTENCY);
        awaitHeartbeats();
        awaitHeartbeats();
        assertEquals(before, server.raft().commit());
    }

    @Test
    void shouldStepBackNoFurtherThanTheFollowersCommit() throws Exception {
        append(1);
        append(1);
        awaitCommit();
        appends.clear();
        long kept = commit.get() - 1;
        reply = honest -> honest.setResult(AppendResult.INCONSISTENCY)
                .setMatchIndex(-1)
                .setNextIndex(0)
                .setFollowerCommit(kept);
        assertEquals(kept + 1, appends.poll(1, TimeUnit.MINUTES).getEntries(0).getIndex());
    }

    private void awaitState(ReplicationState expected) {
        Await.until("the follower is " + expected, () -> server.raft().replication(FOLLOWER) == expected);
    }

    @Test
    void shouldReportWhyAFollowerCannotTakeTheNextEntry() throws Exception {
        assertEquals(ReplicationState.IN_SYNC, server.raft().replication(1));
        assertEquals(ReplicationState.IN_SYNC, server.raft().replication(FOLLOWER));
        assertEquals(ReplicationState.UNKNOWN, server.raft().replication(FOLLOWER + 1));

        delivered.paused = FOLLOWER;
        assertEquals(ReplicationState.NO_SPACE, server.raft().replication(FOLLOWER));
        delivered.paused = 0;

        beginInstall();
        assertEquals(ReplicationState.NEEDS_SNAPSHOT, server.raft().replication(FOLLOWER));

        follower.close();
        awaitState(ReplicationState.UNREACHABLE);
    }

    @Test
    void shouldNotCountAFollowerThatAnswersOnlyHeartbeats() throws Exception {
        holdReplies();
        append(1);
        awaitState(ReplicationState.STALLED);

        replies.complete(null);
        awaitState(ReplicationState.IN_SYNC);
    }

    @Test
    void shouldMoveToAHigherTerm() {
        reply = honest -> honest.setResult(AppendResult.NOT_LEADER).setTerm(1000);
        Await.until("it steps down", () -> server.raft().term() >= 1000);
    }

    /** Purges the first segment. The follower then reports an empty Raft log until the leader requests an install. */
    private void beginInstall() throws Exception {
        append(5 << 20);
        append(5 << 20);
        awaitCommit();
        Await.until("both are applied", () -> delivered.batches.size() == 2);
        delivered.purgeable = true;
        server.raft().purge(Await.LONG).join();
        Await.until(
                "the log is purged",
                () -> assertDoesNotThrow(server.raft()::extent).firstIndex() > 1);
        reply = honest ->
                honest.setResult(AppendResult.INCONSISTENCY).setMatchIndex(-1).setFollowerCommit(-1);
        Await.until("it is told to fetch", () -> installs.get() > 0);
        reply = UnaryOperator.identity();
        awaitHeartbeats();
        appends.clear();
    }

    @Test
    void shouldContinueASnapshotThatEndsJustBeforeTheLog() throws Exception {
        beginInstall();
        installed = InstallSnapshotResult.ALREADY_INSTALLED;
        AppendEntriesRequestProto first = appends.poll(1, TimeUnit.MINUTES);
        assertFalse(first.hasPreviousLog());
        assertEquals(-1, first.getLeaderCommit());
        awaitCommit();
    }

    @Test
    void shouldFinishAnInstallThatTurnsOutToBeUnnecessary() throws Exception {
        beginInstall();
        reply = honest -> honest.setFollowerCommit(server.raft().lastIndex() - 1);
        awaitHeartbeats();
        int before = installs.get();
        Await.until("it keeps asking", () -> installs.get() > before + 1);
    }

    @Test
    void shouldReportACorruptSegmentUntilItIsPurged() throws Exception {
        server.raft().closeSegment();
        // Ratis drops old segments from its cache when it has filled new ones.
        for (int segment = 0; segment < 5; segment++) {
            append((int) RatisLog.SEGMENT_BYTES * 5 / 8);
            awaitCommit();
        }
        Path oldest = server.raft().files().directory().resolve("log_0-0");
        byte[] bytes = Files.readAllBytes(oldest);
        bytes[bytes.length / 2] ^= 1;
        Files.write(oldest, bytes);
        assertEquals(0, server.raft().unreadableIndex());

        reply = honest ->
                honest.setResult(AppendResult.INCONSISTENCY).setMatchIndex(-1).setFollowerCommit(-1);
        Await.holds(
                "the error may pass",
                Duration.ofMillis(700),
                () -> server.raft().unreadableIndex() == 0);
        Await.until("it cannot read the first entry", () -> server.raft().unreadableIndex() == 1);

        delivered.purgeable = true;
        server.raft().purge(Await.LONG).join();
        Await.until("the follower is told to fetch a snapshot", () -> installs.get() > 0);
        assertEquals(0, server.raft().unreadableIndex());
    }

    private final class Follower extends ScriptedPeer {
        @Override
        byte[] ping() throws Exception {
            new CompletableFuture<>()
                    .completeOnTimeout(0, pingDelay.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            return super.ping();
        }

        @Override
        InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) {
            installs.incrementAndGet();
            return InstallSnapshotReplyProto.newBuilder()
                    .setResult(installed)
                    .setSnapshotIndex(request.getNotification()
                                    .getFirstAvailableTermIndex()
                                    .getIndex()
                            - 1)
                    .build();
        }

        @Override
        AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
            int count = request.getEntriesCount();
            if (count == 0) {
                heartbeats.incrementAndGet();
            } else {
                appends.add(request);
                request.getEntriesList().forEach(entry -> receivedIndices.add(entry.getIndex()));
                if (losses.getAndDecrement() > 0) {
                    throw new IOException("lost");
                }
            }
            if (!partition.isDone() && (count > 0 || !appends.isEmpty() && !heartbeatHeld.getAndSet(true))) {
                partition.join();
            }
            commit.accumulateAndGet(request.getLeaderCommit(), Math::max);
            CompletableFuture<?> held = count > 0 ? replies : CompletableFuture.completedFuture(null);
            held.thenRunAsync(() -> {}, CompletableFuture.delayedExecutor(ROUND_TRIP.toMillis(), TimeUnit.MILLISECONDS))
                    .join();
            return reply.apply(AppendEntriesReplyProto.newBuilder()
                            .setTerm(request.getLeaderTerm())
                            .setMatchIndex(
                                    count == 0
                                            ? -1
                                            : request.getEntries(count - 1).getIndex())
                            .setFollowerCommit(replies.isDone() ? request.getLeaderCommit() : -1))
                    .build();
        }
    }
}
