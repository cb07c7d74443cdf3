package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.snapshot.RaftLogHolds;
import io.cairn.consensus.transfer.OutgoingTransfer.TransferredSnapshot;
import io.cairn.protocol.ChunkRequest;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer 3 fetches a 1000-byte snapshot at index 100 from this peer. */
class OutgoingTransfersTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LEARNER = 4;
    private static final long IDLE = TransferLimits.HOLD_IDLE_MAX.toNanos();

    private final SimulatedTime time = new SimulatedTime();
    private EntryId snapshot;
    private long newest;
    private OutgoingTransfers outgoing;
    private long commit;
    private boolean leads = true;

    @BeforeEach
    void begin() {
        snapshot = create(100);
        outgoing = new OutgoingTransfers(() -> newest, id -> commit, id -> leads && id != LEARNER, time);
        outgoing.begun(3, "n3", snapshot, 1000, snapshot.index());
    }

    private EntryId create(long index) {
        newest = index;
        return new EntryId(1, index);
    }

    private void advance(long nanos) {
        time.advance(Duration.ofNanos(nanos));
    }

    private void sendChunk(long received, int length) {
        ChunkRequest request = ChunkRequest.newBuilder()
                .setTerm(1)
                .setIndex(snapshot.index())
                .setReceived(received)
                .setReused(200)
                .build();
        outgoing.chunkSent(3, 1000, request, length);
    }

    private List<Long> heldFrom() {
        return outgoing.holds().stream().map(RaftLogHolds.Hold::index).toList();
    }

    @Test
    void shouldReportTransferProgress() {
        advance(SECOND);
        sendChunk(300, 100);
        assertEquals(List.of(new TransferStatus(true, 3, "n3", 100, 400, 1000, 200, 100)), outgoing.transfers());
        assertEquals(40, outgoing.transfers().get(0).percent());
        assertEquals(6000, outgoing.transfers().get(0).etaMillis());
        assertEquals(
                "transfer to n3: it is receiving the snapshot at 100 (40% 0.0 MB/s eta 6s)",
                outgoing.holds().get(0).reason());
        sendChunk(900, 100);
        assertEquals(List.of(), outgoing.transfers());
        assertEquals(200, outgoing.sentBytes());
    }

    @Test
    void shouldFinishATransferWhoseLastRequestsAreHandledOutOfOrder() {
        sendChunk(900, 100);
        sendChunk(550, 100);
        assertEquals(List.of(), outgoing.transfers());
        commit = 100;
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldHoldTheLogUntilThePeerHasCaughtUp() {
        assertEquals(List.of(100L), heldFrom());
        sendChunk(900, 100);
        create(200);
        assertEquals(List.of(100L), heldFrom());
        commit = 150;
        assertEquals(List.of(150L), heldFrom(), "it needs no more what it has");
        assertTrue(outgoing.holds().get(0).reason().contains("is catching up"));
        commit = 200;
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldReleaseTheHoldOfAnIdlePeer() {
        advance(IDLE);
        assertEquals(List.of(100L), heldFrom());
        sendChunk(0, 100);
        advance(IDLE);
        assertEquals(List.of(100L), heldFrom());
        advance(1);
        assertEquals(List.of(), heldFrom());
        assertEquals(List.of(), outgoing.transfers());
    }

    @Test
    void shouldReleaseTheHoldOfAPeerThatFailsAfterTheTransfer() {
        sendChunk(900, 100);
        create(200);
        advance(IDLE);
        commit = 120;
        assertEquals(List.of(120L), heldFrom(), "it moves");
        advance(IDLE + 1);
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldHoldAgainWhenAPeerResumes() {
        advance(IDLE + 1);
        assertEquals(List.of(), heldFrom());
        sendChunk(500, 100);
        assertEquals(List.of(100L), heldFrom());
    }

    /** Writers have priority over a first transfer. */
    @Test
    void shouldNotCountAFirstOrRestartedTransferAsOutrun() {
        assertEquals(-1, outgoing.remainingCatchUpMillis());
        outgoing.begun(3, "n3", snapshot, 1000, snapshot.index());
        assertEquals(-1, outgoing.remainingCatchUpMillis());
        advance(IDLE + 1);
        outgoing.begun(3, "n3", snapshot, 1000, snapshot.index());
        assertEquals(-1, outgoing.remainingCatchUpMillis());
    }

    @Test
    void shouldEstimateTheRemainingTimeOfAnOutrunTransfer() {
        sendChunk(900, 100);
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 1000, snapshot.index());
        assertEquals(0, outgoing.remainingCatchUpMillis(), "no estimate yet");
        advance(SECOND);
        sendChunk(300, 100);
        assertEquals(6000, outgoing.remainingCatchUpMillis());
        assertTrue(outgoing.holds()
                .get(0)
                .reason()
                .endsWith("writes are throttled because the Raft log was purged during its previous transfer"));
        advance(SECOND);
        sendChunk(900, 100);
        assertEquals(0, outgoing.remainingCatchUpMillis(), "until it has caught up from the log");
        commit = 200;
        outgoing.holds();
        assertEquals(-1, outgoing.remainingCatchUpMillis());
    }

    /** The new source has a newer snapshot, but the entries after the receiver's first snapshot were not purged. */
    @Test
    void shouldNotCountAChangeOfSourceAsOutrun() {
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 1000, 100);
        assertEquals(-1, outgoing.remainingCatchUpMillis());
        outgoing.hold(3, "n3", new TransferredSnapshot(new EntryId(1, 300), 500, "n2"), 201);
        assertEquals(0, outgoing.remainingCatchUpMillis());
    }

    @Test
    void shouldHoldTheLogForATransferFromAnotherPeer() {
        TransferredSnapshot transferred = new TransferredSnapshot(new EntryId(1, 90), 500, "n2");
        outgoing.hold(3, "n3", transferred, 80);
        assertEquals(List.of(90L), heldFrom(), "in place of what it was sent from here");
        outgoing.progressed(3, transferred, 100, 100);
        advance(SECOND);
        outgoing.progressed(3, transferred, 300, 100);
        assertEquals(List.of(), outgoing.transfers(), "nothing is sent from here");
        assertEquals(
                "transfer to n3: it is receiving the snapshot at 90 from n2 (60% 0.0 MB/s eta 1s)",
                outgoing.holds().get(0).reason());
        outgoing.progressed(3, transferred, 500, 100);
        create(200);
        commit = 94;
        assertEquals(List.of(94L), heldFrom());
        commit = 200;
        assertEquals(List.of(), heldFrom());
    }

    @Test
    void shouldThrottleOnlyOnTheLeader() {
        leads = false;
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 1000, 200);
        assertEquals(-1, outgoing.remainingCatchUpMillis());
        leads = true;
        assertEquals(0, outgoing.remainingCatchUpMillis());
    }

    @Test
    void shouldRetainTheRaftLogButNotThrottleForALearner() {
        outgoing.begun(LEARNER, "n4", snapshot, 1000, snapshot.index());
        snapshot = create(200);
        outgoing.begun(LEARNER, "n4", snapshot, 1000, snapshot.index());

        assertEquals(-1, outgoing.remainingCatchUpMillis());
        assertEquals(List.of(100L, 200L), heldFrom());
    }

    @Test
    void shouldNotThrottleForASilentPeer() {
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 1000, snapshot.index());
        assertEquals(0, outgoing.remainingCatchUpMillis());
        advance(IDLE + 1);
        assertEquals(-1, outgoing.remainingCatchUpMillis());
    }

    @Test
    void shouldStopThrottlingForAPeerThatCannotKeepUp() {
        snapshot = create(200);
        outgoing.begun(3, "n3", snapshot, 1000, snapshot.index());
        sendChunk(900, 100);
        assertEquals(0, outgoing.remainingCatchUpMillis());
        long end = TransferLimits.CATCH_UP_THROTTLE_MAX.toNanos();
        for (long elapsed = 0; elapsed <= end; elapsed += SECOND) {
            commit++;
            outgoing.holds();
            assertEquals(0, outgoing.remainingCatchUpMillis());
            advance(SECOND);
        }
        outgoing.holds();
        assertEquals(-1, outgoing.remainingCatchUpMillis());
        assertEquals(1, outgoing.holds().size(), "the log is still kept for it");
    }
}
