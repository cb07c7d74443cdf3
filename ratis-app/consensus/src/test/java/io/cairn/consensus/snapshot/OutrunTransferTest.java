package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.transfer.OutgoingTransfers;
import io.cairn.protocol.ChunkRequest;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * In simulated time, a receiver fetches 0.5 MB/s while a writer appends 6 MB/s. The writes produce 1.5 MB/s of new
 * table files, so without throttling each transfer is three times as large as the previous one.
 */
class OutrunTransferTest {
    private static final long RECEIVER = 3;
    private static final long LOG_MAX = 64 << 20;
    private static final int ENTRY = 64 << 10;
    private static final long FETCHED_PER_SECOND = 500_000;
    private static final long ENTRY_NANOS = TimeUnit.SECONDS.toNanos(1) * ENTRY / 6_000_000;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int LOG_BYTES_PER_TABLE_BYTE = 4;
    private static final int TRANSFERS_MAX = 4;

    private final SimulatedTime time = new SimulatedTime();
    private final SnapshotPolicy policy = new SnapshotPolicy(
            LOG_MAX, RatisLog.SEGMENT_BYTES, Long.MAX_VALUE, 8 << 20, Long.MAX_VALUE, Duration.ofDays(1));
    private final WriteThrottle throttle = new WriteThrottle();
    private long newest;
    private OutgoingTransfers outgoing;
    private long now;
    private long commit;

    private long index = 1;
    private long raftLogBytes = 2 * RatisLog.SEGMENT_BYTES;
    private boolean purged;
    private long nextEntryAt;
    private long written;

    @BeforeEach
    void open() {
        outgoing = new OutgoingTransfers(() -> newest, id -> commit, id -> true, time);
    }

    /** Returns the number of transfers needed, or the maximum plus one if the last was outrun too. */
    private int transfers(LongUnaryOperator holdNanos) {
        long bytes = 5_000_000;
        for (int transfer = 1; transfer <= TRANSFERS_MAX; transfer++) {
            begin(bytes);
            purged = false;
            written = 0;
            fetch(bytes, holdNanos);
            if (!purged) {
                commit = index;
                return transfer;
            }
            bytes = written / LOG_BYTES_PER_TABLE_BYTE;
        }
        return TRANSFERS_MAX + 1;
    }

    private void fetch(long bytes, LongUnaryOperator holdNanos) {
        int chunk = (int) (FETCHED_PER_SECOND * STEP_NANOS / TimeUnit.SECONDS.toNanos(1));
        for (long received = 0; received < bytes; received += chunk) {
            outgoing.chunkSent(
                    RECEIVER,
                    bytes,
                    ChunkRequest.newBuilder()
                            .setTerm(1)
                            .setIndex(newest)
                            .setReceived(received)
                            .build(),
                    chunk);
            now += STEP_NANOS;
            time.advance(Duration.ofNanos(STEP_NANOS));
            write(holdNanos);
            outgoing.holds();
            throttle.update(policy.headroomBytes(raftLogBytes), outgoing.remainingCatchUpMillis());
        }
    }

    /** Like the leader, purges the log when it is full, even if a peer still needs it. */
    private void write(LongUnaryOperator holdNanos) {
        while (nextEntryAt <= now) {
            index++;
            written += ENTRY;
            raftLogBytes += ENTRY;
            nextEntryAt += Math.max(ENTRY_NANOS, holdNanos.applyAsLong(ENTRY));
            if (policy.overridesHolds(raftLogBytes)) {
                purged = true;
                raftLogBytes = 2 * RatisLog.SEGMENT_BYTES;
            }
        }
    }

    private void begin(long bytes) {
        newest = ++index;
        outgoing.begun(RECEIVER, "n3", new EntryId(1, newest), bytes, newest);
    }

    @Test
    void shouldCompleteTheSecondTransferWithThrottling() {
        assertEquals(2, transfers(throttle::delayNanos));
        assertTrue(throttle.delayNanos(ENTRY) > ENTRY_NANOS, "slower, until it has caught up");
        outgoing.holds();
        throttle.update(policy.headroomBytes(raftLogBytes), outgoing.remainingCatchUpMillis());
        assertEquals(0, throttle.delayNanos(ENTRY), "at full speed again");
    }

    @Test
    void shouldNotThrottleDuringTheFirstTransfer() {
        begin(5_000_000);
        throttle.update(policy.headroomBytes(raftLogBytes), outgoing.remainingCatchUpMillis());
        assertEquals(0, throttle.delayNanos(ENTRY));
        assertFalse(purged);
    }

    /** The baseline for the other tests. */
    @Test
    void shouldBeOutrunEveryTimeWithoutThrottling() {
        assertEquals(TRANSFERS_MAX + 1, transfers(bytes -> 0));
    }
}
