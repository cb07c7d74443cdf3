package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.consensus.snapshot.InlineScheduler;
import io.cairn.consensus.snapshot.RaftLogHolds;
import io.cairn.consensus.snapshot.ReceivingPeer;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer 1 needs a snapshot. The leader (2) has one at index 50, the follower (3) at 40; the log starts at 31. */
@Tag("thorough")
class FollowerTransferTest {
    private static final int TABLE_BYTES = 4 << 20;

    @TempDir
    Path directory;

    private final SimulatedTime time = new SimulatedTime();
    private final ScriptedRaft raft = new ScriptedRaft();
    private final Map<Long, Sender> senders = new HashMap<>();
    private final List<PeerRequest> requests = new CopyOnWriteArrayList<>();
    private long raftLogStart = 31;
    private volatile long freeBytes = Long.MAX_VALUE;

    /** Checked for each chunk that the follower is to send from the second half of its file. */
    private volatile BooleanSupplier followerIsCut = () -> false;

    /** The kind of call whose next request gets no response, or null. */
    private volatile CallCase hangingCall;

    private final CompletableFuture<byte[]> hangingResponse = new CompletableFuture<>();
    private volatile boolean followerIsSilent;
    private volatile Duration waitedForFollower = Duration.ZERO;

    private final PooledScheduler fetcherThread = new PooledScheduler("fetcher");
    private AppliedEntries receiver;
    private ReceivingPeer peer;
    private SnapshotFetcher fetcher;

    private final class Sender implements AutoCloseable {
        private final SnapshotStore snapshots;
        private final OutgoingTransfers outgoing;
        private final SnapshotService service;
        private final PeerService calls;
        private volatile long term = 5;

        Sender(long id, long lastIncluded) throws IOException {
            snapshots = SnapshotStore.open(directory.resolve("snapshots" + id), 2);
            snapshot(id, lastIncluded);
            calls = new PeerService(id, () -> 9);
            outgoing = new OutgoingTransfers(snapshots::newestIndex, member -> 0, member -> id == 2, time);
            service = new SnapshotService(
                    new SnapshotService.Source("n" + id, snapshots, () -> term, 0, () -> Set.of(id), () -> false),
                    outgoing,
                    new Unsent(snapshots),
                    time,
                    new InlineScheduler(time));
            service.register(calls);
            calls.serve(CallCase.HOLD, new HoldService(raft, () -> raftLogStart, outgoing));
        }

        private Snapshot snapshot(long id, long lastIncluded) throws IOException {
            return snapshots.create(
                    new SnapshotInfo(5, lastIncluded, 1, 1, 9),
                    dir -> {
                        Files.createDirectory(dir);
                        byte[] table = new byte[TABLE_BYTES];
                        Arrays.fill(table, (byte) id);
                        Files.write(dir.resolve("000001.sst"), table);
                    },
                    () -> false);
        }

        List<Long> holds() {
            return outgoing.holds().stream().map(RaftLogHolds.Hold::index).toList();
        }

        @Override
        public void close() {
            service.close();
        }
    }

    @BeforeEach
    void connect() throws IOException {
        raft.term = 5;
        raft.leader = 2;
        raft.ready = true;
        raft.commit = 60;
        raft.configuration = new Configuration(
                List.of(
                        new Participant(1, "1", true),
                        new Participant(2, "2", true),
                        new Participant(3, "3", true),
                        new Participant(4, "4", false)),
                List.of());
        senders.put(2L, new Sender(2, 50));
        senders.put(3L, new Sender(3, 40));
        receiver = new AppliedEntries(directory.resolve("receiver"));
        peer = new ReceivingPeer(directory.resolve("receiver"), receiver, (what, cause) -> {}, time);
        // These snapshot files are not RocksDB tables, so they have no blocks to check.
        var self = new SnapshotFetcher.Receiver(
                1,
                "n1",
                "",
                raft,
                directory.resolve("receiver/incoming"),
                () -> freeBytes,
                ScriptedBlockCheck.NONE,
                (what, cause) -> {});
        // Everything runs on this thread, and no other thread advances the clock.
        fetcher = new SnapshotFetcher(
                self,
                peer.state,
                new PeerCalls(this::carry, 1, () -> 9, Long::toString),
                peer.snapshotter,
                time,
                fetcherThread);
    }

    @AfterEach
    void close() {
        fetcher.close();
        peer.close();
        senders.values().forEach(Sender::close);
        receiver.close();
    }

    private CompletableFuture<byte[]> carry(String address, byte[] bytes, Duration timeout, boolean quick) {
        try {
            PeerRequest request = PeerRequest.parseFrom(bytes);
            requests.add(request);
            if (request.getCallCase() == hangingCall) {
                hangingCall = null;
                return hangingResponse;
            }
            if (request.getTarget() == 3 && followerIsSilent) {
                waitedForFollower = waitedForFollower.plus(timeout);
                return CompletableFuture.failedFuture(new SocketTimeoutException("no response"));
            }
            if (request.getTarget() == 3
                    && request.getChunk().getOffset() >= TABLE_BYTES / 2
                    && followerIsCut.getAsBoolean()) {
                return CompletableFuture.failedFuture(new IOException("cut"));
            }
            return senders.get(Long.parseLong(address)).calls.handle(bytes);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private EntryId fetch(long first) throws Exception {
        return fetchFor(2, first);
    }

    private EntryId fetchFor(long leader, long first) throws Exception {
        return fetcher.fetch(leader, new EntryId(5, first), raft.configuration).get(60, TimeUnit.SECONDS);
    }

    /** Returns the peers that received chunk requests, in order. */
    private List<Long> askedForChunks() {
        return requests.stream()
                .filter(PeerRequest::hasChunk)
                .map(PeerRequest::getTarget)
                .distinct()
                .toList();
    }

    private void assertFetchedEachByteOnce() {
        assertEquals(TABLE_BYTES, fetcher.fetchedBytes());
    }

    private void assertFilesOf(long sender) throws IOException {
        byte[] table = new byte[TABLE_BYTES];
        Arrays.fill(table, (byte) sender);
        assertArrayEquals(table, Files.readAllBytes(peer.fetchedFiles().resolve("000001.sst")));
    }

    @Test
    void shouldFetchFromAFollowerWhileTheLeaderHoldsItsLog() throws Exception {
        assertEquals(new EntryId(5, 40), fetch(31));
        assertEquals(List.of(3L), askedForChunks());
        assertFilesOf(3);
        assertEquals(List.of(40L), senders.get(2L).holds());
        String reason = senders.get(2L).outgoing.holds().get(0).reason();
        assertTrue(reason.contains("transfer to n1: it is catching up from the snapshot at 40"), reason);
        assertEquals(0, senders.get(2L).outgoing.sentBytes());
    }

    @Test
    void shouldNotWaitLongForAFollowerThatIsCutOff() throws Exception {
        followerIsSilent = true;

        assertEquals(new EntryId(5, 50), fetch(31));

        assertEquals(Duration.ofSeconds(1), waitedForFollower);
    }

    @Test
    void shouldReportToTheLeaderBeforeTheFirstChunkAndOnCompletion() throws Exception {
        fetch(31);
        List<PeerRequest> holds = requests.stream().filter(PeerRequest::hasHold).toList();
        assertTrue(requests.indexOf(holds.get(0))
                < requests.indexOf(requests.stream()
                        .filter(PeerRequest::hasChunk)
                        .findFirst()
                        .orElseThrow()));
        assertTrue(holds.stream().allMatch(h -> h.getTarget() == 2));
        assertEquals("n3", holds.get(0).getHold().getSource());
        assertEquals(30, holds.get(0).getHold().getMinIndex());
        assertEquals(
                holds.get(0).getHold().getTotal(),
                holds.get(holds.size() - 1).getHold().getReceived());
    }

    @Test
    void shouldFetchFromTheLeaderWhenNoFollowerHasARecentSnapshot() throws Exception {
        assertEquals(new EntryId(5, 50), fetch(42));
        assertEquals(List.of(2L), askedForChunks());
    }

    /**
     * The follower's snapshot ends at 40. If the leader's Raft log starts at 42, there is a gap. If it starts at 41,
     * Ratis still sends nothing, because it needs the term of entry 40.
     */
    @ParameterizedTest
    @ValueSource(longs = {41, 42})
    void shouldFetchFromTheLeaderWhenItsLogStartsAfterTheFollowersSnapshot(long raftLogStart) throws Exception {
        this.raftLogStart = raftLogStart;
        assertEquals(new EntryId(5, 50), fetch(31));
        assertEquals(List.of(2L), askedForChunks());
        assertEquals(List.of(50L), senders.get(2L).holds());
    }

    /** Otherwise the receiver would hold files from a term its log has never seen, and could not restart. */
    @Test
    void shouldNotFetchFromAFollowerInALaterTerm() throws Exception {
        senders.get(3L).term = 6;
        assertEquals(new EntryId(5, 50), fetch(31));
        assertEquals(List.of(2L), askedForChunks());
    }

    @Test
    void shouldNotFetchFromAFollowerWhenTheLeaderIsDeposed() throws Exception {
        raft.ready = false;
        assertEquals(new EntryId(5, 50), fetch(31));
        assertEquals(List.of(2L), askedForChunks());
    }

    /** A leader that does not know the snapshot is committed may be a stale leader. */
    @Test
    void shouldNotFetchFromAFollowerThatIsAheadOfTheLeadersCommit() throws Exception {
        raft.commit = 39;
        assertEquals(new EntryId(5, 50), fetch(31));
        assertEquals(List.of(2L), askedForChunks());
    }

    @Test
    void shouldFetchFromTheLeaderWhenTheFollowerFailsMidTransfer() throws Exception {
        followerIsCut = () -> true;
        assertEquals(new EntryId(5, 50), fetch(31));
        assertFilesOf(2);
        assertEquals(TABLE_BYTES, senders.get(2L).outgoing.sentBytes());
        assertEquals(List.of(50L), senders.get(2L).holds());
        assertEquals(-1, senders.get(2L).outgoing.remainingCatchUpMillis(), "no writer has outrun it");
    }

    /** The log fails a pending fetch when the leader changes; the new leader may request the same one. */
    @Test
    void shouldStopWhenCancelledAndResumeForTheNextLeader() throws Exception {
        CompletableFuture<CompletableFuture<EntryId>> pending = new CompletableFuture<>();
        AtomicInteger chunks = new AtomicInteger();
        followerIsCut = () -> {
            boolean first = chunks.incrementAndGet() == 1;
            if (first) {
                pending.join().completeExceptionally(new IOException("led by 3 now"));
            }
            return first;
        };
        pending.complete(fetcher.fetch(2, new EntryId(5, 31), raft.configuration));
        assertEquals(new EntryId(5, 40), fetchFor(3, 31));
        assertFetchedEachByteOnce();
        assertFilesOf(3);
        List<Long> wanted = requests.stream()
                .filter(PeerRequest::hasSnapshot)
                .map(PeerRequest::getTarget)
                .toList();
        assertEquals(List.of(3L, 3L), wanted, "the former leader was contacted too");
    }

    /** The peer rejects reads and writes while a fetch is in progress, and an idle cluster sends no further entry. */
    @Test
    void shouldNotBeInProgressOnceTheNextLeaderHasSentEntries() throws Exception {
        cancelWhileWaitingFor(CallCase.HOLD);
        assertTrue(fetcher.inProgress());
        receiver.configuration(raft.configuration.current());
        assertFalse(fetcher.inProgress());

        hangingResponse.completeExceptionally(new SocketTimeoutException("no response"));
        CompletableFuture.runAsync(() -> {}, fetcherThread).get(60, TimeUnit.SECONDS);
        assertFalse(fetcher.inProgress(), "the late failure of the cancelled fetch counts");
    }

    @Test
    void shouldFetchForTheNextLeaderWithoutWaitingForASilentSource() throws Exception {
        cancelWhileWaitingFor(CallCase.CHUNK);
        CompletableFuture<EntryId> next = fetcher.fetch(3, new EntryId(5, 31), raft.configuration);
        // This is just below the time after which the fetcher stops waiting for the chunk anyway.
        Duration timeout = TransferLimits.CHUNK_TIMEOUT.multipliedBy(2).minusSeconds(1);
        assertEquals(new EntryId(5, 40), next.get(timeout.toSeconds(), TimeUnit.SECONDS));
        assertFilesOf(3);
    }

    private void cancelWhileWaitingFor(CallCase call) {
        hangingCall = call;
        CompletableFuture<EntryId> fetch = fetcher.fetch(2, new EntryId(5, 31), raft.configuration);
        Await.until("the call hangs", () -> hangingCall == null);
        fetch.completeExceptionally(new IOException("the leader has changed"));
    }

    /** The leader changed before it repeated its install request. */
    @Test
    void shouldNotRefetchWhenTheResultWasNotInstalled() throws Exception {
        assertEquals(new EntryId(5, 40), fetch(31));
        requests.clear();
        assertEquals(new EntryId(5, 40), fetchFor(3, 31));
        assertEquals(List.of(), askedForChunks());
        assertFilesOf(3);
    }

    /** The chunks already received cannot be reused for another peer's snapshot. */
    @Test
    void shouldResumeFromTheFollowerAfterABriefOutage() throws Exception {
        AtomicInteger chunks = new AtomicInteger();
        followerIsCut = () -> chunks.incrementAndGet() == 1;
        assertEquals(new EntryId(5, 40), fetch(31));
        assertFilesOf(3);
        assertFetchedEachByteOnce();
    }

    /** The leader died too, and the next leader requests the install again. */
    @Test
    void shouldResumeFromTheSameFollowerAtTheNextAttempt() throws Exception {
        followerIsCut = () -> true;
        Sender leader = senders.get(2L);
        leader.snapshots.quarantine(leader.snapshots.newest());
        assertNull(fetch(31), "the leader has none, and that counts");
        followerIsCut = () -> false;
        requests.clear();
        assertEquals(new EntryId(5, 40), fetch(31));
        assertEquals(List.of(3L), askedForChunks());
        assertFetchedEachByteOnce();
    }

    @Test
    void shouldFailWhenNoPeerCanSend() {
        senders.get(3L).term = 6;
        raft.term = 4;
        assertThrows(ExecutionException.class, () -> fetch(31));
        assertEquals(List.of(), askedForChunks());
    }

    @Test
    void shouldNotBeginWithoutSpaceForTheMissingBytes() throws Exception {
        freeBytes = TABLE_BYTES - 1;
        assertThrows(ExecutionException.class, () -> fetch(31));
        assertEquals(List.of(), askedForChunks(), "from the leader neither");
        assertTrue(fetcher.noSpace().startsWith("has no space for a snapshot: 4 MiB"), fetcher::noSpace);
        freeBytes = TABLE_BYTES;
        assertEquals(new EntryId(5, 40), fetch(31));
        assertEquals("", fetcher.noSpace());
    }

    /** Something else fills the disk mid-transfer; received data is kept, so only the remainder needs space. */
    @Test
    void shouldResumeWhenTheRemainingBytesFit() throws Exception {
        followerIsCut = () -> true;
        Sender leader = senders.get(2L);
        leader.snapshots.quarantine(leader.snapshots.newest());
        fetch(31);
        followerIsCut = () -> false;
        freeBytes = TABLE_BYTES / 4;
        assertThrows(ExecutionException.class, () -> fetch(31));
        freeBytes = TABLE_BYTES / 2;
        requests.clear();
        assertEquals(new EntryId(5, 40), fetch(31));
        assertEquals(List.of(3L), askedForChunks());
        assertFetchedEachByteOnce();
    }

    /** Writes forced the leader to purge its Raft log during a transfer from a follower. */
    @Test
    void shouldCountAsOutrunWhenTheLogWasPurgedDuringTheTransfer() throws Exception {
        fetch(31);
        fetcher.install();
        senders.get(3L).snapshot(3, 55);
        raftLogStart = 46;
        assertEquals(new EntryId(5, 55), fetch(46));
        assertEquals(0, senders.get(2L).outgoing.remainingCatchUpMillis(), "writers wait for it");
    }
}
