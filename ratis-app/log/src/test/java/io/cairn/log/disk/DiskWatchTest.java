package io.cairn.log.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.DiskSpace.Level;
import io.cairn.log.DiskWatermarks;
import io.cairn.log.SnapshotControl;
import io.cairn.log.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
    private static final long MIB = 1 << 20;
    private static final DiskWatermarks MARKS = new DiskWatermarks(100 * MIB, 50 * MIB, 20 * MIB, 2 * MIB);

    @TempDir
    Path directory;

    private final List<String> stops = new CopyOnWriteArrayList<>();

    /** What would be free if there were no reserve. */
    private volatile long room = 1000 * MIB;

    /** Simulates another writer: every check sees a different amount of free space. */
    private volatile boolean shrinking;

    private volatile boolean unknown;
    private volatile int polls;
    private volatile int taken;
    private volatile long applied = 1;
    private Reserve reserve;
    private DiskWatch watch;

    private void start() throws IOException {
        make();
        watch.start(() -> {});
    }

    private void make() throws IOException {
        reserve = new Reserve(directory, MARKS.reserveBytes());
        FreeSpace disk = new FreeSpace() {
            @Override
            public long usableBytes() {
                polls++;
                return unknown ? UNKNOWN : Math.max(0, room - reserve.held() - (shrinking ? polls : 0));
            }

            @Override
            public long totalBytes() {
                return 1000 * MIB;
            }
        };
        watch = new DiskWatch(
                MARKS, disk, reserve, new FailingSnapshots(), () -> applied, (what, cause) -> stops.add(what));
    }

    private final class FailingSnapshots implements SnapshotControl {
        @Override
        public CompletableFuture<SnapshotResult> create() {
            taken++;
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NOT_READY));
        }

        @Override
        public List<SnapshotMetadata> list() {
            return List.of();
        }

        @Override
        public List<SegmentStatus> explainLog() {
            return List.of();
        }
    }

    @AfterEach
    void close() {
        watch.close();
        assertEquals(List.of(), stops);
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> "not in time: " + what);
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private void await(Level level) throws InterruptedException {
        await(level.name(), () -> watch.space().level() == level);
    }

    private void awaitPolls() throws InterruptedException {
        int before = polls;
        await("looks", () -> polls >= before + 4);
    }

    private void awaitReserve(boolean whole) throws InterruptedException {
        await("reserve " + whole, () -> watch.space().reserveBytes() == (whole ? MARKS.reserveBytes() : 0));
    }

    @Test
    void shouldGoThroughAllLevelsAndBack() throws Exception {
        start();
        awaitReserve(true);
        assertEquals(Level.OK, watch.space().level());
        room = 90 * MIB;
        await(Level.LOW);
        assertEquals(0, taken);
        room = 50 * MIB;
        await(Level.PURGING);
        await("a snapshot", () -> taken == 1);
        applied++;
        room = 20 * MIB;
        await(Level.REFUSING);
        await("another snapshot, because it is worse", () -> taken == 2);
        assertEquals(MARKS.reserveBytes(), watch.space().reserveBytes(), "not needed yet");
        assertTrue(watch.has(18 * MIB));
        assertFalse(watch.has(18 * MIB + 1));
        room = 10 * MIB - 1;
        await(Level.FULL);
        room = 12 * MIB;
        awaitPolls();
        assertEquals(Level.FULL, watch.space().level(), "a quarter more than the mark must be free");
        room = 15 * MIB;
        await(Level.REFUSING);
        room = 1000 * MIB;
        await(Level.OK);
    }

    @Test
    void shouldGiveUpTheReserveWhenNothingElseIsLeftAndBuildItAgain() throws Exception {
        start();
        awaitReserve(true);
        room = MARKS.reserveBytes();
        awaitReserve(false);
        await(Level.FULL);
        room = 22 * MIB;
        awaitPolls();
        assertEquals(Level.REFUSING, watch.space().level(), "the room that the reserve needs does not count");
        assertEquals(0, reserve.held());
        room = 27 * MIB;
        awaitReserve(true);
        assertEquals(Level.PURGING, watch.space().level());
    }

    @Test
    void shouldNotTakeSnapshotsThatMakeNoRoom() throws Exception {
        room = 40 * MIB;
        start();
        await(Level.PURGING);
        await("a snapshot", () -> taken == 1);
        room = 20 * MIB;
        await(Level.REFUSING);
        awaitPolls();
        assertEquals(1, taken, "nothing was applied since");
    }

    @Test
    void shouldKnowAtItsStartAndKeepWhatItKnowsWhenItCannotLook() throws Exception {
        room = 10 * MIB;
        start();
        assertEquals(Level.FULL, watch.space().level());
        unknown = true;
        room = 1000 * MIB;
        awaitPolls();
        assertEquals(Level.FULL, watch.space().level());
    }

    @Test
    void shouldTakeNoSnapshotWithoutRoomForIt() throws Exception {
        room = 10 * MIB;
        start();
        assertEquals(Level.FULL, watch.space().level());
        awaitPolls();
        assertEquals(0, taken);
        room = 20 * MIB;
        await("a snapshot", () -> taken == 1);
    }

    /** Otherwise whatever is filling the disk would consume the reserve too. */
    @Test
    void shouldKeepTheReserveUntilWhateverFillsTheDiskHasMetItsEnd() throws IOException {
        make();
        reserve.build();
        room = 3 * MIB;
        watch.measure();
        assertEquals(2 * MIB, reserve.held(), "it was more the look before");
        watch.measure();
        assertEquals(0, reserve.held());
    }

    @Test
    void shouldNotKeepTheReserveForLongThough() throws IOException {
        make();
        reserve.build();
        room = 3 * MIB;
        shrinking = true;
        for (int i = 0; i < 10; i++) {
            watch.measure();
            assertEquals(2 * MIB, reserve.held(), "look " + i);
        }
        watch.measure();
        assertEquals(0, reserve.held());
    }
}
