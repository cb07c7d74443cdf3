package io.cairn.consensus.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.DiskWatermarks;
import io.cairn.consensus.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
    private static final long MIB = 1 << 20;
    private static final DiskWatermarks MARKS = new DiskWatermarks(100 * MIB, 50 * MIB, 20 * MIB, 2 * MIB);

    @TempDir
    Path directory;

    private final SimulatedTime time = new SimulatedTime();
    private final List<String> stops = new ArrayList<>();

    /** The free space in bytes, before the reserve file is subtracted. */
    private long free = 1000 * MIB;

    /** Simulates another writer: every check sees a different amount of free space. */
    private boolean shrinking;

    private boolean unknown;
    private boolean snapshotsFail;
    private int polls;
    private int taken;
    private long applied = 1;
    private DiskSpace reported;
    private DiskWatch watch;

    private void start() throws IOException {
        make();
        watch.start();
    }

    private void make() throws IOException {

        FreeSpace disk = new FreeSpace() {
            @Override
            public long usableBytes() {
                polls++;
                return unknown ? UNKNOWN : Math.max(0, free - reserveBytes() - (shrinking ? polls : 0));
            }

            @Override
            public long totalBytes() {
                return 1000 * MIB;
            }
        };
        EarlyPurge purge = new EarlyPurge(this::snapshot, () -> applied, time);
        watch = new DiskWatch(
                MARKS,
                directory,
                disk,
                purge,
                space -> reported = space,
                (what, cause) -> stops.add(what),
                time,
                time.newScheduler());
    }

    private CompletableFuture<?> snapshot() {
        taken++;
        return snapshotsFail
                ? CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NOT_READY))
                : CompletableFuture.completedFuture(null);
    }

    private long reserveBytes() {
        return directory.resolve(ReserveFile.NAME).toFile().length();
    }

    @AfterEach
    void close() {
        watch.close();
        assertEquals(List.of(), stops);
    }

    private void poll() {
        time.advance(Duration.ofMillis(500));
        assertEquals(watch.space(), reported);
    }

    private void expect(Level level) {
        poll();
        assertEquals(level, watch.space().level());
    }

    private void expectReserve(boolean built) {
        poll();
        assertEquals(built ? MARKS.reserveBytes() : 0, watch.space().reserveBytes());
    }

    @Test
    void shouldGoThroughAllLevelsAndBack() throws Exception {
        start();
        expectReserve(true);
        assertEquals(Level.OK, watch.space().level());
        free = 90 * MIB;
        expect(Level.LOW);
        assertEquals(0, taken);
        free = 50 * MIB;
        expect(Level.PURGING);
        poll();
        assertEquals(1, taken);
        applied++;
        free = 20 * MIB;
        expect(Level.REFUSING);
        poll();
        assertEquals(2, taken);
        assertEquals(MARKS.reserveBytes(), watch.space().reserveBytes(), "not needed yet");
        assertEquals(18 * MIB, watch.space().freeBytes());
        free = 10 * MIB - 1;
        expect(Level.FULL);
        free = 12 * MIB;
        poll();
        assertEquals(Level.FULL, watch.space().level(), "a quarter more than the mark must be free");
        free = 15 * MIB;
        expect(Level.REFUSING);
        free = 1000 * MIB;
        expect(Level.OK);
    }

    @Test
    void shouldReleaseTheReserveAsALastResortAndRebuildIt() throws Exception {
        start();
        expectReserve(true);
        free = MARKS.reserveBytes();
        expectReserve(false);
        expect(Level.FULL);
        free = 22 * MIB;
        poll();
        assertEquals(Level.REFUSING, watch.space().level(), "the space that the reserve needs does not count");
        assertEquals(0, reserveBytes());
        free = 27 * MIB;
        expectReserve(true);
        assertEquals(Level.PURGING, watch.space().level());
    }

    @Test
    void shouldNotSnapshotWhenNothingWasApplied() throws Exception {
        free = 40 * MIB;
        start();
        expect(Level.PURGING);
        poll();
        assertEquals(1, taken);
        free = 20 * MIB;
        expect(Level.REFUSING);
        poll();
        assertEquals(1, taken, "nothing was applied since");
    }

    @Test
    void shouldRetryAFailedSnapshotAlthoughNothingWasApplied() throws IOException {
        snapshotsFail = true;
        free = 40 * MIB;
        start();
        poll();
        snapshotsFail = false;
        time.advance(Duration.ofSeconds(14));
        assertEquals(1, taken);
        time.advance(Duration.ofMinutes(1));
        assertEquals(2, taken);
    }

    @Test
    void shouldMeasureAtStartAndKeepTheLevelWhenFreeSpaceIsUnknown() throws Exception {
        free = 10 * MIB;
        start();
        assertEquals(Level.FULL, watch.space().level());
        unknown = true;
        free = 1000 * MIB;
        poll();
        assertEquals(Level.FULL, watch.space().level());
    }

    @Test
    void shouldSpaceOutSnapshotsWhileTheLevelIsUnchanged() throws IOException {
        free = 40 * MIB;
        start();
        poll();
        applied++;
        time.advance(Duration.ofSeconds(14));
        assertEquals(1, taken);
        time.advance(Duration.ofSeconds(1));
        assertEquals(2, taken);
    }

    @Test
    void shouldNotSnapshotWithoutSpaceForIt() throws Exception {
        free = 10 * MIB;
        start();
        assertEquals(Level.FULL, watch.space().level());
        poll();
        assertEquals(0, taken);
        free = 20 * MIB;
        poll();
        assertEquals(1, taken);
    }

    /** Otherwise whatever is filling the disk would consume the reserve too. */
    @Test
    void shouldKeepTheReserveWhileFreeSpaceIsFalling() throws IOException {
        new ReserveFile(directory, MARKS.reserveBytes()).build();
        make();
        free = 3 * MIB;
        watch.measure();
        assertEquals(2 * MIB, reserveBytes(), "free space is still falling");
        watch.measure();
        assertEquals(0, reserveBytes());
    }

    @Test
    void shouldReleaseTheReserveAfterTenPollsOfFallingSpace() throws IOException {
        new ReserveFile(directory, MARKS.reserveBytes()).build();
        make();
        free = 3 * MIB;
        shrinking = true;
        for (int i = 0; i < 10; i++) {
            watch.measure();
            assertEquals(2 * MIB, reserveBytes(), "poll " + i);
        }
        watch.measure();
        assertEquals(0, reserveBytes());
    }
}
