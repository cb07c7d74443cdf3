package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.consensus.snapshot.InlineScheduler;
import io.cairn.consensus.snapshot.RaftLogHolds;
import io.cairn.consensus.snapshot.ReceivingPeer;
import io.cairn.protocol.ChunkResponse;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.UnsupportedRocksDbException;
import io.cairn.store.offline.Inspection;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader (peer 2) with a snapshot at index 4, and a peer that fetches it over a link the test can cut. */
@Tag("thorough")
class SnapshotTransferTest {
    private static final List<Participant> TWO = List.of(new Participant(1, "1", true), new Participant(2, "2", true));

    @TempDir
    Path directory;

    private final PeerService service = new PeerService(2, () -> 9);
    private final List<PeerRequest> requests = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime();
    private final List<String> stops = new ArrayList<>();
    private int failAfter = Integer.MAX_VALUE;
    private boolean corrupt;
    private boolean withheld;
    private Runnable watch = () -> {};
    private AppliedEntries leader;
    private AppliedEntries follower;
    private SnapshotStore leaderSnapshots;

    private OutgoingTransfers outgoing;
    private long followerCommit;
    private Unsent unsent;
    private SnapshotService sender;
    private ReceivingPeer peer;
    private SnapshotFetcher fetcher;

    @BeforeEach
    void connect() throws IOException {
        leader = new AppliedEntries(directory.resolve("leader"));
        leader.configuration(TWO);
        leader.put();
        leader.put();
        leader.put();
        leaderSnapshots = SnapshotStore.open(directory.resolve("leader/snapshots"), 1);
        takeSnapshot();
        outgoing = new OutgoingTransfers(leaderSnapshots::newestIndex, id -> followerCommit, id -> true, time);
        unsent = new Unsent(leaderSnapshots);
        sender = new SnapshotService(
                new SnapshotService.Source("n2", leaderSnapshots, () -> 1, 0, () -> Set.of(2L, 7L), () -> withheld),
                outgoing,
                unsent,
                time,
                new InlineScheduler(time));
        sender.register(service);
        follower = new AppliedEntries(directory.resolve("follower"));
        peer = new ReceivingPeer(directory.resolve("follower"), follower, (what, cause) -> stops.add(what), time);
        var self = new SnapshotFetcher.Receiver(
                1,
                "n1",
                "",
                new ScriptedRaft(),
                directory.resolve("follower/incoming"),
                () -> Long.MAX_VALUE,
                BlockCheck.STORE,
                (what, cause) -> stops.add(what));
        fetcher = new SnapshotFetcher(
                self,
                peer.state,
                new PeerCalls(this::carry, 1, () -> 9, Long::toString),
                peer.snapshotter,
                time,
                new InlineScheduler(time));
    }

    private void takeSnapshot() throws IOException {
        leaderSnapshots.create(
                new SnapshotInfo(
                        leader.progress().lastIncluded().term(),
                        leader.progress().lastIncluded().index(),
                        1,
                        1,
                        9),
                leader.store()::writeCheckpoint,
                () -> false);
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), stops);
        fetcher.close();
        peer.close();
        sender.close();
        leader.close();
        follower.close();
    }

    private CompletableFuture<byte[]> carry(String address, byte[] bytes, Duration timeout, boolean quick) {
        try {
            PeerRequest request = PeerRequest.parseFrom(bytes);
            requests.add(request);
            if (requests.size() > failAfter) {
                return CompletableFuture.failedFuture(new IOException("cut"));
            }
            if (request.hasChunk()) {
                watch.run();
            }
            CompletableFuture<byte[]> reply = service.handle(bytes);
            return corrupt && request.hasChunk() ? reply.thenApply(SnapshotTransferTest::flipped) : reply;
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static byte[] flipped(byte[] reply) {
        try {
            PeerResponse response = PeerResponse.parseFrom(reply);
            byte[] data = response.getChunk().getData().toByteArray();
            data[data.length / 2] ^= 1;
            return response.toBuilder()
                    .setChunk(ChunkResponse.newBuilder().setData(ByteString.copyFrom(data)))
                    .build()
                    .toByteArray();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private EntryId fetch(long first) throws Exception {
        return fetcher.fetch(2, new EntryId(1, first), new Configuration(TWO, List.of()))
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldFetchVerifiedFilesThatTheStoreCanOpen() throws Exception {
        assertEquals(new EntryId(1, 4), fetch(3));

        assertEquals(4, Inspection.of(peer.fetchedFiles()).state().lastEntry().index());

        fetcher.install();
        assertEquals(new EntryId(1, 4), installed().lastIncluded());
    }

    private Snapshot installed() {
        return Objects.requireNonNull(peer.snapshots.newest());
    }

    @Test
    void shouldReturnNullWhenTheLeadersSnapshotIsOlderThanItsLog() throws Exception {
        assertNull(fetch(6), "the Raft log begins at 6, the snapshot ends at 4");
        assertEquals(List.of(5L), unsent.wanted().stream().distinct().toList(), "it is to take one");
        assertNotNull(fetch(5), "4 reaches a log from 5 on");
    }

    /** The chunks would arrive intact but carry the corruption from the leader's disk, on every retry. */
    @Test
    void shouldMakeTheSenderSetASnapshotWithACorruptFileAside() throws Exception {
        Snapshot bad = leaderSnapshots.newest();
        String name = bad.manifest().files().stream()
                .filter(f -> f.size() > 0)
                .findFirst()
                .orElseThrow()
                .name();
        Path file = bad.files().resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.delete(file);
        Files.write(file, bytes);
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertEquals(List.of(name), unsent.corruptFiles());
        assertEquals(bad.bytes(), fetcher.fetchedBytes(), "nothing was sent twice");
        assertNull(peer.snapshots.installIfFinished(peer.incoming));
        takeSnapshot();
        assertEquals(new EntryId(1, 4), fetch(3));
    }

    @Test
    void shouldResumeAnInterruptedTransfer() throws Exception {
        failAfter = 4;
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertNull(peer.snapshots.installIfFinished(peer.incoming), "half a snapshot is none");
        List<String> before = requests.stream()
                .filter(PeerRequest::hasChunk)
                .limit(failAfter - 1)
                .map(request -> request.getChunk().getFile())
                .toList();
        failAfter = Integer.MAX_VALUE;
        requests.clear();
        assertEquals(new EntryId(1, 4), fetch(3));
        List<String> after = requests.stream()
                .filter(PeerRequest::hasChunk)
                .filter(request -> request.getChunk().getOffset() == 0)
                .map(request -> request.getChunk().getFile())
                .toList();
        assertTrue(before.stream().noneMatch(after::contains), "fetched twice");
    }

    /** The peer must not consider itself ready between two attempts. */
    @Test
    void shouldStayInProgressAfterAFailureUntilFetchedOrTheLogAdvances() throws Exception {
        failAfter = 3;
        assertThrows(ExecutionException.class, () -> fetch(3));

        assertTrue(fetcher.inProgress());
        follower.configuration(TWO);
        assertFalse(fetcher.inProgress());
        failAfter = 0;
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertTrue(fetcher.inProgress());
        failAfter = Integer.MAX_VALUE;
        fetch(3);
        assertFalse(fetcher.inProgress());
    }

    @Test
    void shouldRejectAndRefetchCorruptChunks() throws Exception {
        corrupt = true;
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertNull(peer.snapshots.installIfFinished(peer.incoming));
        corrupt = false;
        assertEquals(new EntryId(1, 4), fetch(3));
    }

    /** The snapshot is retired mid-transfer, because a newer one was taken and only one is retained. */
    @Test
    void shouldPinASnapshotUntilItsTransferIsIdle() throws Exception {
        failAfter = 3;
        assertThrows(ExecutionException.class, () -> fetch(3));
        Snapshot sending = leaderSnapshots.newest();
        leader.put();
        takeSnapshot();
        leaderSnapshots.retire();
        assertTrue(leaderSnapshots.list().contains(sending), "the receiver may resume");

        time.advance(TransferLimits.PIN_IDLE_MAX.multipliedBy(2));
        leaderSnapshots.retire();
        assertFalse(leaderSnapshots.list().contains(sending), "the receiver is gone");
    }

    /** The leader has taken a newer snapshot, but retains the one that the peer has partly fetched. */
    @Test
    void shouldResumeAPartialSnapshotAlthoughANewerOneExists() throws Exception {
        failAfter = 3;
        assertThrows(ExecutionException.class, () -> fetch(3));
        leader.put();
        takeSnapshot();
        leaderSnapshots.retire();
        failAfter = Integer.MAX_VALUE;
        assertEquals(new EntryId(1, 4), fetch(3));
        assertEquals(
                List.of(4L),
                outgoing.holds().stream().map(RaftLogHolds.Hold::index).toList());
    }

    @Test
    void shouldFetchTheNewestWhenTheLogStartsAfterThePartialSnapshot() throws Exception {
        failAfter = 3;
        assertThrows(ExecutionException.class, () -> fetch(3));
        leader.put();
        takeSnapshot();
        failAfter = Integer.MAX_VALUE;
        assertEquals(new EntryId(1, 5), fetch(6));
    }

    /** The peer fell behind the log after index 4, so its own snapshot has the same tables as the leader's. */
    @Test
    void shouldReuseTablesOfALocalSnapshot() throws Exception {
        assertEquals(new EntryId(1, 4), fetch(3));
        fetcher.install();
        Snapshot own = installed();
        assertEquals(0, fetcher.reusedBytes());
        List<String> tables = own.manifest().files().stream()
                .map(FileSum::name)
                .filter(name -> name.endsWith(".sst"))
                .toList();
        assertFalse(tables.isEmpty());
        oneMoreTable(own);
        requests.clear();
        long before = fetcher.fetchedBytes();
        assertEquals(new EntryId(1, 5), fetch(6));
        assertTrue(fetcher.reusedBytes() > 0, "nothing was reused");
        assertEquals(leaderSnapshots.newest().bytes(), fetcher.reusedBytes() + fetcher.fetchedBytes() - before);
        assertTrue(
                requests.stream().noneMatch(r -> tables.contains(r.getChunk().getFile())), "a table was fetched twice");
        for (String table : tables) {
            Path linked = peer.fetchedFiles().resolve(table);
            assertTrue(Files.isSameFile(linked, own.files().resolve(table)), table);
        }
    }

    /** Creates the leader's next snapshot as it would be if RocksDB rewrote no table in between. */
    private void oneMoreTable(Snapshot before) throws IOException {
        leaderSnapshots.create(
                new SnapshotInfo(1, 5, 1, 1, 9),
                dir -> {
                    Files.createDirectory(dir);
                    for (FileSum file : before.manifest().files()) {
                        Files.copy(before.files().resolve(file.name()), dir.resolve(file.name()));
                    }
                    Files.write(dir.resolve("new-file"), new byte[3000]);
                },
                () -> false);
    }

    @Test
    void shouldReportProgressOnBothPeers() throws Exception {
        List<TransferStatus> received = new ArrayList<>();
        List<TransferStatus> sent = new ArrayList<>();
        watch = () -> {
            received.add(fetcher.transfer());
            sent.addAll(outgoing.transfers());
        };
        fetch(3);
        assertNull(fetcher.transfer(), "it is over");
        TransferStatus last = received.get(received.size() - 1);
        assertEquals("n2", last.peerName());
        assertTrue(last.bytes() < last.totalBytes(), last::toString);
        assertEquals(leaderSnapshots.newest().bytes(), last.totalBytes());
        assertEquals("n1", sent.get(0).peerName());
        assertTrue(sent.get(sent.size() - 1).bytes() > sent.get(0).bytes(), sent::toString);
    }

    @Test
    void shouldIncludeOnlyDeliveredEntriesInARequestedSnapshot() throws Exception {
        follower.configuration(TWO);
        follower.put();
        follower.advance();
        assertEquals(
                new EntryId(1, 2),
                peer.control.create().get(60, TimeUnit.SECONDS).snapshot().lastIncluded());
        assertEquals(new EntryId(1, 2), follower.progress().purgeLimit().report(), "the log may go up to it");
    }

    @Test
    void shouldNotInstallASnapshotThatWasTakenOfACorruptTable() throws Exception {
        leader.put();
        leaderSnapshots.create(
                new SnapshotInfo(
                        leader.progress().lastIncluded().term(),
                        leader.progress().lastIncluded().index(),
                        1,
                        1,
                        9),
                this::writeCorrupt,
                () -> false);
        String refusal = assertThrows(ExecutionException.class, () -> fetch(3)).getMessage();
        assertTrue(refusal.contains("the data of n2 is corrupt"), refusal);
        assertNull(peer.snapshots.installIfFinished(peer.incoming));

        long fetchedOnce = fetcher.fetchedBytes();
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertEquals(fetchedOnce, fetcher.fetchedBytes(), "the same snapshot is not fetched again");

        Snapshot damaged = leaderSnapshots.newest();
        leader.put();
        leaderSnapshots.create(
                new SnapshotInfo(
                        leader.progress().lastIncluded().term(),
                        leader.progress().lastIncluded().index(),
                        1,
                        1,
                        9),
                files -> {
                    Files.createDirectory(files);
                    for (FileSum file : damaged.manifest().files()) {
                        Files.copy(damaged.files().resolve(file.name()), files.resolve(file.name()));
                    }
                },
                () -> false);
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertEquals(fetchedOnce, fetcher.fetchedBytes(), "nor is a later one with the same table");
    }

    /** Retries for the given duration, as the leader does. Returns how often the snapshot was requested. */
    private long offersWithin(Duration duration) {
        long end = time.nanoTime() + duration.toNanos();
        requests.clear();
        while (time.nanoTime() - end < 0) {
            assertThrows(ExecutionException.class, () -> fetch(3));
            time.advance(Duration.ofMillis(100));
        }
        return requests.stream().filter(PeerRequest::hasSnapshot).count();
    }

    @Test
    void shouldBackOffAndReportWhileAttemptsKeepFailing() throws Exception {
        withheld = true;
        assertEquals(1, offersWithin(Duration.ofMillis(1)));
        assertEquals("", fetcher.lastingFailure(), "one failure may pass");

        assertEquals(11, offersWithin(Duration.ofMinutes(1)));
        assertTrue(fetcher.lastingFailure().startsWith("has failed 12 times in a row"), fetcher::lastingFailure);

        withheld = false;
        long repaired = time.nanoTime();
        assertNotNull(fetch(3));
        assertTrue(time.nanoTime() - repaired <= Duration.ofSeconds(11).toNanos());
        assertEquals("", fetcher.lastingFailure());
    }

    @Test
    void shouldNotMakeAnotherLeaderWaitForEarlierFailures() {
        withheld = true;
        offersWithin(Duration.ofMinutes(1));
        long elected = time.nanoTime();

        fetcher.fetch(3, new EntryId(2, 3), new Configuration(TWO, List.of()));

        assertEquals(elected, time.nanoTime());
    }

    @Test
    void shouldDeleteAPartialSnapshotOnceTheRaftLogHasPassedIt() {
        fetcher.start();
        failAfter = 3;
        assertThrows(ExecutionException.class, () -> fetch(3));
        follower.configuration(TWO);
        time.advance(TransferLimits.LEFTOVER_POLL_INTERVAL);
        assertTrue(Files.exists(peer.incoming), "it may still be resumed");

        while (follower.last() <= leader.last()) {
            follower.put();
        }
        time.advance(TransferLimits.LEFTOVER_POLL_INTERVAL);

        assertFalse(Files.exists(peer.incoming));
    }

    @Test
    void shouldRecordWhoseDataItCopies() throws Exception {
        fetch(3);
        assertEquals(Set.of(1L, 2L, 7L), peer.copySources.sources());
    }

    @Test
    void shouldNotSendDataThatIsWithheld() {
        withheld = true;
        assertThrows(ExecutionException.class, () -> fetch(3));
        assertEquals(0, fetcher.fetchedBytes());
    }

    @Test
    void shouldNotRepairFromASnapshotThatWasTakenOfACorruptTable() throws IOException {
        leader.put();
        leaderSnapshots.create(
                new SnapshotInfo(
                        leader.progress().lastIncluded().term(),
                        leader.progress().lastIncluded().index(),
                        1,
                        1,
                        9),
                this::writeCorrupt,
                () -> false);
        leader.put();
        InitialMember.Builder member = InitialMember.newBuilder().setId(2);
        service.serve(CallCase.HELLO, hello -> {
            if (requests.size() > 1) {
                assertDoesNotThrow(this::takeSnapshot);
            }
            return CompletableFuture.completedFuture(PeerResponse.newBuilder()
                    .setHello(HelloResponse.newBuilder().setMe(member).setClusterId(9)));
        });
        HelloClient hello = new HelloClient(new PeerCalls(this::carry, 1, () -> 9, id -> null), member.build(), "");
        SnapshotStore local = SnapshotStore.open(directory.resolve("repaired"), 1);
        Path incoming = directory.resolve("incoming");

        SnapshotDownload alone = new SnapshotDownload(hello, List.of(), peer.copySources, () -> Long.MAX_VALUE, time);
        IOException refusal = assertThrows(IOException.class, () -> alone.fetch(1, id -> true, local, incoming));
        assertEquals("this peer knows of no other peer to fetch a snapshot from", refusal.getMessage());
        new SnapshotDownload(hello, List.of("2"), peer.copySources, () -> Long.MAX_VALUE, time)
                .fetch(1, id -> true, local, incoming);

        assertEquals(leader.last(), local.publish(incoming).lastIncluded().index());
    }

    @Test
    void shouldGiveUpARepairAtASnapshotThatIsTooNew() throws IOException {
        InitialMember.Builder member = InitialMember.newBuilder().setId(2);
        service.serve(
                CallCase.HELLO,
                hello -> CompletableFuture.completedFuture(PeerResponse.newBuilder()
                        .setHello(HelloResponse.newBuilder().setMe(member).setClusterId(9))));
        HelloClient hello = new HelloClient(new PeerCalls(this::carry, 1, () -> 9, id -> null), member.build(), "");
        SnapshotStore local = SnapshotStore.open(directory.resolve("repaired"), 1);
        BlockCheck oldRocksDb = new ScriptedBlockCheck(file -> {
            throw new UnsupportedRocksDbException("table format 6");
        });
        var download =
                new SnapshotDownload(hello, List.of("2"), peer.copySources, () -> Long.MAX_VALUE, oldRocksDb, time);

        assertThrows(
                UnsupportedRocksDbException.class,
                () -> download.fetch(1, id -> true, local, directory.resolve("incoming")));
    }

    /** Leaves the store's own tables intact. */
    private void writeCorrupt(Path files) throws IOException {
        leader.store().writeCheckpoint(files);
        for (Path file : DurableFiles.list(files)) {
            if (file.toString().endsWith(".sst")) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[0] ^= 1;
                Files.delete(file);
                Files.write(file, bytes);
            }
        }
    }
}
