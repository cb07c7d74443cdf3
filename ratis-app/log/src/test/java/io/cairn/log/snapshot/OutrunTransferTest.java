package io.cairn.log.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.proto.ChunkRequest;
import io.cairn.log.ratis.RatisLog;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * In simulated time, a receiver fetches 0.5 MB/s while a writer appends 6 MB/s and produces 0.25 bytes of new tables
 * per log byte, so each transfer leaves three times as much for the next.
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

    @TempDir
    Path folder;

    private final SnapshotPolicy policy =
            new SnapshotPolicy(LOG_MAX, Long.MAX_VALUE, 8 << 20, Long.MAX_VALUE, Duration.ofDays(1), 2);
    private final WriteThrottle throttle = new WriteThrottle();
    private SnapshotStore snapshots;
    private OutgoingTransfers outgoing;
    private long now;
    private long commit;

    private long index = 1;
    private long logBytes = 2 * RatisLog.SEGMENT_BYTES;
    private boolean purged;
    private long nextEntryAt;
    private long written;

    @BeforeEach
    void begin() throws IOException {
        snapshots = SnapshotStore.open(folder, 2);
        outgoing = new OutgoingTransfers(snapshots, id -> commit, () -> true, () -> now);
    }

    /** Returns the number of transfers needed, or the maximum plus one if the last was outrun too. */
    private int transfers(LongUnaryOperator holdNanos) throws IOException {
        long bytes = 5_000_000;
        for (int transfer = 1; transfer <= TRANSFERS_MAX; transfer++) {
            Snapshot sent = create(bytes);
            purged = false;
            written = 0;
            outgoing.begun(RECEIVER, "n3", sent, sent.lastIncluded().index());
            fetch(sent, holdNanos);
            if (!purged) {
                commit = index;
                return transfer;
            }
            bytes = written / LOG_BYTES_PER_TABLE_BYTE;
        }
        return TRANSFERS_MAX + 1;
    }

    private void fetch(Snapshot sent, LongUnaryOperator holdNanos) {
        int chunk = (int) (FETCHED_PER_SECOND * STEP_NANOS / TimeUnit.SECONDS.toNanos(1));
        for (long received = 0; received < sent.bytes(); received += chunk) {
            outgoing.asked(
                    RECEIVER,
                    sent,
                    ChunkRequest.newBuilder().setReceived(received).build(),
                    chunk);
            now += STEP_NANOS;
            write(holdNanos);
            outgoing.now();
            throttle.poll(policy.headroomBytes(logBytes), outgoing.outrunNeedMillis());
        }
    }

    /** Like the leader, purges the log when it is full, even if a peer still needs it. */
    private void write(LongUnaryOperator holdNanos) {
        while (nextEntryAt <= now) {
            index++;
            written += ENTRY;
            logBytes += ENTRY;
            nextEntryAt += Math.max(ENTRY_NANOS, holdNanos.applyAsLong(ENTRY));
            if (policy.overridesHolds(logBytes)) {
                purged = true;
                logBytes = 2 * RatisLog.SEGMENT_BYTES;
            }
        }
    }

    private Snapshot create(long bytes) throws IOException {
        return Objects.requireNonNull(snapshots.create(
                new SnapshotInfo(new Position(1, ++index), 1, 1, 9),
                directory -> {
                    Files.createDirectory(directory);
                    Path table = directory.resolve("000001.sst");
                    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
                        file.setLength(bytes);
                    }
                },
                () -> false));
    }

    @Test
    void shouldEndAtTheSecondTimeBecauseWritersGiveWay() throws IOException {
        assertEquals(2, transfers(throttle::holdNanos));
        assertTrue(throttle.holdNanos(ENTRY) > ENTRY_NANOS, "slower, until it has caught up");
        outgoing.now();
        throttle.poll(policy.headroomBytes(logBytes), outgoing.outrunNeedMillis());
        assertEquals(0, throttle.holdNanos(ENTRY), "at full speed again");
    }

    @Test
    void shouldNotSlowWritersDownTheFirstTime() throws IOException {
        outgoing.begun(RECEIVER, "n3", create(5_000_000), 0);
        throttle.poll(policy.headroomBytes(logBytes), outgoing.outrunNeedMillis());
        assertEquals(0, throttle.holdNanos(ENTRY));
        assertFalse(purged);
    }

    /** The baseline for the other tests. */
    @Test
    void shouldBeOutrunEveryTimeIfWritersGaveNoWay() throws IOException {
        assertEquals(TRANSFERS_MAX + 1, transfers(bytes -> 0));
    }
}
