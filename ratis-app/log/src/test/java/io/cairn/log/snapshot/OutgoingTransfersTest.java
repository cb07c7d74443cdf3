package io.cairn.log.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.Transfer;
import io.cairn.log.proto.ChunkRequest;
import io.cairn.log.snapshot.OutgoingTransfer.TransferredSnapshot;
import io.cairn.log.snapshot.SnapshotCoordination.LogHolds;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peer 3 fetches a 1000-byte snapshot at index 100 from this peer. */
class OutgoingTransfersTest {
    private static final long SECOND = 1_000_000_000;
    private static final long IDLE = TransferLimits.HOLD_IDLE_MAX.toNanos();

    @TempDir
    Path directory;

    private SnapshotStore snapshots;
    private Snapshot snapshot;
    private OutgoingTransfers outgoing;
    private long now;
    private long commit;
    private boolean leads = true;

    @BeforeEach
    void begin() throws IOException {
        snapshots = SnapshotStore.open(directory, 2);
        snapshot = create(100);
        outgoing = new OutgoingTransfers(snapshots, id -> commit, () -> leads, () -> now);
        outgoing.begun(3, "n3", snapshot, snapshot.lastIncluded().index());
    }

    private Snapshot create(long index) throws IOException {
        return Objects.requireNonNull(snapshots.create(
                new SnapshotInfo(new Position(1, index), 1, 1, 9),
                dir -> {
                    Files.createDirectory(dir);
                    Files.write(dir.resolve("000001.sst"), new byte[1000]);
                },
                () -> false));
    }

    private void asks(long received, int length) {
        ChunkRequest request =
                ChunkRequest.newBuilder().setReceived(received).setReused(200).build();
        outgoing.asked(3, snapshot, request, length);
    }

    private List<Long> heldFrom() {
        return outgoing.now().stream().map(LogHolds.Hold::index).toList();
    }

    @Test
    void shouldTellHowFarThePeerIs() {
        now = SECOND;
        asks(300, 100);
        assertEquals(List.of(new Transfer(true, 3, "n3", 100, 400, 1000, 200, 100)), outgoing.transfers());
        assertEquals(40, outgoing.transfers().get(0).percent());
        assertEquals(6000, outgoing.transfers().get(0).etaMillis());
        assertEquals(
                "transfer to n3: it receives the snapshot at 100 (40% 0.0 MB/s eta 6s)",
                outgoing.now().get(0).why());
        asks(900, 100);
        assertEquals(List.of(), outgoing.transfers());
        assertEquals(200, outgoing.sentBytes());
    }

    @Test
    void shouldHoldTheLogUntilThePeerHasCaughtUp() throws IOException {
        assertEquals(List.of(100L), heldFrom());
        asks(900, 100);
        create(200);
        assertEquals(List.of(100L), heldFrom());
        commit = 150;
        assertEquals(List.of(150L), heldFrom(), "it needs no more what it has");
        assertTrue(outgoing.now().get(0).why().contains("catches up"));
        commit = 200;
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldLetGoOfAPeerThatAsksNoMore() {
        now = IDLE;
        assertEquals(List.of(100L), heldFrom());
        asks(0, 100);
        now += IDLE;
        assertEquals(List.of(100L), heldFrom());
        now += 1;
        assertEquals(List.of(), heldFrom());
        assertEquals(List.of(), outgoing.transfers());
    }

    @Test
    void shouldLetGoOfAPeerThatGotAllAndThenDied() throws IOException {
        asks(900, 100);
        create(200);
        now += IDLE;
        commit = 120;
        assertEquals(List.of(120L), heldFrom(), "it moves");
        now += IDLE + 1;
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldHoldAgainForAPeerThatComesBack() {
        now = IDLE + 1;
        assertEquals(List.of(), heldFrom());
        asks(500, 100);
        assertEquals(List.of(100L), heldFrom());
    }

    /** Writers have priority over a first transfer. */
    @Test
    void shouldNotCallATransferOutrunThatStartsAgainOrIsTheFirst() {
        assertEquals(-1, outgoing.outrunNeedMillis());
        outgoing.begun(3, "n3", snapshot, snapshot.lastIncluded().index());
        assertEquals(-1, outgoing.outrunNeedMillis());
        now = IDLE + 1;
        outgoing.begun(3, "n3", snapshot, snapshot.lastIncluded().index());
        assertEquals(-1, outgoing.outrunNeedMillis());
    }

    @Test
    void shouldTellHowLongATransferNeedsThatWasOutrunBefore() throws IOException {
        asks(900, 100);
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, snapshot.lastIncluded().index());
        assertEquals(0, outgoing.outrunNeedMillis(), "nobody can tell yet");
        now = SECOND;
        asks(300, 100);
        assertEquals(6000, outgoing.outrunNeedMillis());
        assertTrue(outgoing.now().get(0).why().endsWith("writes have outrun it before and are slowed down"));
        now += SECOND;
        asks(900, 100);
        assertEquals(0, outgoing.outrunNeedMillis(), "until it has caught up from the log");
        commit = 200;
        outgoing.now();
        assertEquals(-1, outgoing.outrunNeedMillis());
    }

    /** The snapshot is newer than the one the receiver started with, but the log still reached back to that one. */
    @Test
    void shouldNotCallATransferOutrunThatGoesOnWithWhatAnotherPeerHas() throws IOException {
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 100);
        assertEquals(-1, outgoing.outrunNeedMillis());
        outgoing.hold(3, "n3", new TransferredSnapshot(new Position(1, 300), 500, "n2"), 201);
        assertEquals(0, outgoing.outrunNeedMillis());
    }

    @Test
    void shouldHoldTheLogForWhatAnotherPeerSends() throws IOException {
        TransferredSnapshot transferred = new TransferredSnapshot(new Position(1, 90), 500, "n2");
        outgoing.hold(3, "n3", transferred, 80);
        assertEquals(List.of(90L), heldFrom(), "in place of what it was sent from here");
        outgoing.told(3, transferred, 100, 100);
        now = SECOND;
        outgoing.told(3, transferred, 300, 100);
        assertEquals(List.of(), outgoing.transfers(), "nothing is sent from here");
        assertEquals(
                "transfer to n3: it receives the snapshot at 90 from n2 (60% 0.0 MB/s eta 1s)",
                outgoing.now().get(0).why());
        outgoing.told(3, transferred, 500, 100);
        create(200);
        commit = 94;
        assertEquals(List.of(94L), heldFrom());
        commit = 200;
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldSlowWritersDownOnlyWhereTheyWrite() throws IOException {
        leads = false;
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 200);
        assertEquals(-1, outgoing.outrunNeedMillis());
        leads = true;
        assertEquals(0, outgoing.outrunNeedMillis());
    }

    @Test
    void shouldNotSlowWritersDownForAPeerThatIsSilent() throws IOException {
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, snapshot.lastIncluded().index());
        assertEquals(0, outgoing.outrunNeedMillis());
        now = IDLE + 1;
        assertEquals(-1, outgoing.outrunNeedMillis());
    }

    @Test
    void shouldNotSlowWritersDownForEverForAPeerThatCannotFollow() throws IOException {
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, snapshot.lastIncluded().index());
        asks(900, 100);
        assertEquals(0, outgoing.outrunNeedMillis());
        long end = TransferLimits.FOLLOWS_TIMEOUT.toNanos();
        while (now <= end) {
            commit++;
            outgoing.now();
            assertEquals(0, outgoing.outrunNeedMillis());
            now += SECOND;
        }
        outgoing.now();
        assertEquals(-1, outgoing.outrunNeedMillis());
        assertEquals(1, outgoing.now().size(), "the log is still kept for it");
    }
}
