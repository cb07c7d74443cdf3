package io.cairn.tools.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.Clock;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupInventory;
import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.SampleArchive;
import io.cairn.tools.storage.SampleBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates weeks in milliseconds: the test clock advances when the loop sleeps. */
@Tag("thorough")
class BackupLoopTest {
    private static final Instant START = Instant.parse("2026-06-01T12:00:00Z");
    private static final Duration EVERY = Duration.ofHours(6);

    @TempDir
    Path directory;

    private BackupLoop.Archiving archiving = BackupLoop.Archiving.NONE;
    private final FakeTime time = new FakeTime();
    private final FakeCluster cluster = new FakeCluster();
    private final List<String> steps = new ArrayList<>();

    private final class FakeTime implements Clock {
        private Instant now = START;
        private Duration slept = Duration.ZERO;
        private Duration end = Duration.ZERO;
        private Duration jump = Duration.ZERO;

        @Override
        public long currentTimeMillis() {
            return now.toEpochMilli();
        }

        @Override
        public long nanoTime() {
            return slept.toNanos();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            assertTrue(duration.compareTo(Duration.ZERO) > 0, "waits for nothing");
            if (slept.compareTo(end) >= 0) {
                throw new InterruptedException();
            }
            slept = slept.plus(duration);
            now = now.plus(duration).plus(jump);
            jump = Duration.ZERO;
        }
    }

    private final class FakeCluster implements BackupLoop.Cluster {
        private final List<Duration> made = new ArrayList<>();
        private final List<String> notes = new ArrayList<>();
        private long revision = 100;
        private long id = SampleBackups.CLUSTER;
        private String fails = "";
        private int version = 7;
        private Optional<Instant> lastUnderDefault = Optional.empty();
        private boolean hasOwnName;

        /** The errors with which the next calls fail, in order. */
        private final Deque<Kind> errors = new ArrayDeque<>();

        /** The time at which a restored cluster with a lower revision replaces this cluster. */
        private Instant restored = Instant.MAX;

        @Override
        public long id() {
            if (!errors.isEmpty()) {
                throw new CairnException(errors.remove(), Applied.NO, "failed", null);
            }
            if (!time.now.isBefore(restored)) {
                restored = Instant.MAX;
                revision = 7;
                id++;
            }
            return id;
        }

        @Override
        public String backUp(BackupStore target) throws IOException {
            if (!fails.isEmpty()) {
                throw new IOException(fails);
            }
            BackupName name = BackupNames.of(revision++, time.now);
            SampleBackups.make(directory, name, id, name.revision(), List.of("a.sst"), "version " + version);
            made.add(time.slept);
            return name.text();
        }

        @Override
        public void recordSchedule(Optional<Instant> good, Duration every) {
            notes.add(good.map(Instant::toString).orElse("-") + " " + every);
            lastUnderDefault = hasOwnName ? lastUnderDefault : good.or(() -> lastUnderDefault);
        }

        @Override
        public Optional<Instant> lastUnderDefaultName() {
            return hasOwnName ? Optional.empty() : lastUnderDefault;
        }

        @Override
        public String takeOwnName() {
            hasOwnName = true;
            return "own";
        }
    }

    private BackupLoop loop(RetentionRule rule) throws IOException {
        return new BackupLoop(
                new BackupSchedule(EVERY, rule), new DirectoryBackups(directory), cluster, archiving, time, steps::add);
    }

    /** Runs the loop like a process that is stopped after the given time. */
    private void run(Duration duration) throws IOException {
        time.end = time.slept.plus(duration);
        assertThrows(
                InterruptedException.class,
                () -> loop(new RetentionRule(2, 2, 0)).run());
    }

    private List<BackupName> good() throws IOException {
        return BackupInventory.of(new DirectoryBackups(directory), cluster.id).good();
    }

    private List<Long> revisions() throws IOException {
        return new DirectoryBackups(directory)
                .list().stream()
                        .map(backup ->
                                BackupName.parse(backup.name()).orElseThrow().revision())
                        .toList();
    }

    /** Runs like a cron job that keeps two backups. */
    private void cron() throws Exception {
        time.now = time.now.plus(EVERY);
        time.end = time.slept.plus(EVERY);
        loop(new RetentionRule(2, 0, 0)).once();
    }

    private List<String> output(String part) {
        return steps.stream().filter(step -> step.contains(part)).toList();
    }

    private void assertGaps(Duration most) {
        for (int i = 1; i < cluster.made.size(); i++) {
            Duration gap = cluster.made.get(i).minus(cluster.made.get(i - 1));
            assertTrue(gap.compareTo(most) <= 0, "a gap of " + gap + " in " + cluster.made);
        }
    }

    @Test
    void shouldBackUpWhenDue() throws Exception {
        run(Duration.ofDays(10));
        assertEquals(4 * 10 + 1, cluster.made.size());
        assertGaps(EVERY);
        assertEquals("- PT6H", cluster.notes.get(0), "before anything can fail");
        assertEquals(START + " PT6H", cluster.notes.get(1));
    }

    @Test
    void shouldApplyRetention() throws Exception {
        run(Duration.ofDays(10));
        assertEquals(2 + 1, good().size(), "two hours, and the evening before");
    }

    private void saveManually() throws IOException {
        BackupName name = BackupNames.of(cluster.revision++, time.now);
        SampleBackups.make(directory, name, cluster.id, name.revision(), List.of("a.sst"), "version 7", "manual 1");
    }

    @Test
    void shouldNeverDeleteAManualBackup() throws Exception {
        saveManually();
        saveManually();
        run(Duration.ofDays(40));

        assertEquals(List.of(100L, 101L), revisions().subList(0, 2));
        assertEquals(2 + 2 + 1, good().size());
    }

    @Test
    void shouldNotLetAManualBackupDisplaceAScheduledOne() throws Exception {
        cron();
        saveManually();
        cron();

        assertEquals(List.of(100L, 101L, 102L), revisions());
    }

    @Test
    void shouldKeepTheLastBackupOfAClusterVersionForThirtyDays() throws Exception {
        run(Duration.ofDays(1));
        long beforeUpgrade = cluster.revision - 1;
        cluster.version = 8;

        run(Duration.ofDays(29));
        assertEquals(beforeUpgrade, revisions().get(0));
        run(Duration.ofDays(2));
        assertEquals(2 + 1, good().size());
    }

    @Test
    void shouldNeitherStopNorFloodWhenItIsRestarted() throws Exception {
        for (int i = 0; i < 100; i++) {
            run(Duration.ofMinutes(30));
        }
        assertEquals(9, cluster.made.size(), "in 50 hours");
        assertGaps(EVERY);
    }

    @Test
    void shouldBackUpOnEveryCronRun() throws Exception {
        for (int i = 0; i < 10; i++) {
            time.now = START.plus(EVERY.multipliedBy(i)).plusSeconds(i % 2 == 0 ? 30 : 0);
            loop(new RetentionRule(4, 0, 0)).once();
            assertEquals(i + 1, cluster.made.size(), "it came a little earlier than the last time");
        }
        time.now = time.now.plus(EVERY.dividedBy(2));
        loop(new RetentionRule(4, 0, 0)).once();
        assertEquals(10, cluster.made.size(), "it is not due");
    }

    @Test
    void shouldNeitherStopNorFloodWhenTheClockJumps() throws Exception {
        run(Duration.ofHours(20));
        for (Duration jump :
                List.of(Duration.ofDays(365), Duration.ofDays(-365), Duration.ofDays(-3000), Duration.ofHours(3))) {
            int before = cluster.made.size();
            time.jump = jump;
            run(Duration.ofHours(20));
            int made = cluster.made.size() - before;
            assertTrue(made >= 3 && made <= 5, made + " backups in 20 hours after a jump of " + jump);
        }
        assertGaps(EVERY.plusMinutes(2));
    }

    @Test
    void shouldBackOffExponentiallyAndDeleteNothingMeanwhile() throws Exception {
        run(Duration.ofDays(2));
        List<BackupName> before = good();
        cluster.fails = "No space left on device";
        run(Duration.ofDays(2));
        assertEquals(before, good());
        List<String> failures =
                steps.stream().filter(step -> step.startsWith("failed: ")).toList();
        assertEquals("failed: No space left on device; retrying in 15s", failures.get(0));
        assertEquals("failed: No space left on device; retrying in 10m0s", failures.get(failures.size() - 1));
        cluster.fails = "";
        int made = cluster.made.size();
        run(Duration.ofMinutes(1));
        assertEquals(made + 1, cluster.made.size());
    }

    @Test
    void shouldBackUpARestoredClusterImmediatelyAndKeepThePredecessorsBackups() throws Exception {
        cluster.restored = START.plus(Duration.ofHours(7));

        run(Duration.ofDays(5));

        assertEquals(List.of(Duration.ZERO, EVERY, Duration.ofHours(7)), cluster.made.subList(0, 3));
        assertEquals(List.of(100L, 101L), revisions().subList(3, 5));
        assertEquals(3, good().size());
        assertEquals(2, Collections.frequency(cluster.notes, "- PT6H"), "each cluster is told to expect backups");
        assertEquals(1, output("also holds backups of cluster ab").size(), steps.toString());
    }

    @Test
    void shouldLetACorruptBackupDisplaceNoGoodOne() throws Exception {
        cron();
        cron();
        Files.writeString(directory.resolve(good().get(1) + "/files/a.sst"), "A.sst");

        cron();

        assertEquals(List.of(100L, 101L, 102L), revisions());
        assertEquals(
                List.of(100L, 102L), good().stream().map(BackupName::revision).toList());
        assertEquals(
                1,
                output("is corrupt and does not count as a backup (a.sst: has CRC32C")
                        .size(),
                steps.toString());
        for (int i = 0; i < 4; i++) {
            cron();
        }
        assertEquals(List.of(105L, 106L), revisions(), "it goes when a good one would, but not within a day");
    }

    @Test
    void shouldBackUpSoonAfterAGapInTheArchive() throws Exception {
        archiving = new BackupLoop.Archiving() {
            private long index;

            @Override
            public void backedUp(long clusterId, long newest) {
                index = newest;
            }

            @Override
            public boolean needsBackup() {
                return time.slept.toHours() >= 1 && index < 101;
            }
        };
        run(Duration.ofHours(2));
        assertEquals(List.of(Duration.ZERO, Duration.ofHours(1)), cluster.made);
    }

    @Test
    void shouldKeepTheBeginningOfARangeUntilItsPeriodIsNoLongerKept() throws Exception {
        BackupStore store = new DirectoryBackups(directory);
        List<String> beginnings = new ArrayList<>();
        archiving = new BackupLoop.Archiving() {
            @Override
            public void backedUp(long clusterId, long newest) {}

            @Override
            public boolean needsBackup() {
                return true;
            }
        };
        time.now = time.now.truncatedTo(ChronoUnit.HOURS);
        for (long backup = 100; backup <= 150; backup += 10) {
            cluster.revision = backup;
            loop(new RetentionRule(2, 0, 0)).once();
            store.archive(cluster.id).add(SampleArchive.entries(backup + 1, backup + 10));
            beginnings.add(SampleArchive.ranges(store).get(0).substring(0, 3));
            time.now = time.now.plus(Duration.ofMinutes(30));
        }

        assertEquals(List.of("100", "100", "100", "100", "130", "130"), beginnings);
    }

    @Test
    void shouldKeepTheNewestRangesBeforeGapsForADay() throws Exception {
        BackupStore store = new DirectoryBackups(directory);
        archiving = new BackupLoop.Archiving() {
            private long index;

            @Override
            public void backedUp(long clusterId, long newest) {
                index = newest;
            }

            @Override
            public boolean needsBackup() {
                return index < cluster.revision - 1;
            }
        };
        for (long backup = 100; backup <= 400; backup += 10) {
            cluster.revision = backup;
            time.now = time.now.plusSeconds(60);
            loop(new RetentionRule(1, 0, 0)).once();
            store.archive(cluster.id).add(SampleArchive.entries(backup + 1, backup + 5));
        }

        List<String> ranges = SampleArchive.ranges(store);
        assertEquals(BackupLoop.KEPT_RANGES_MAX + 1, ranges.size());
        assertEquals(List.of("390-395", "400-405"), ranges.subList(ranges.size() - 2, ranges.size()));
        cluster.revision = 500;
        time.now = time.now.plus(Duration.ofDays(1));
        loop(new RetentionRule(1, 0, 0)).once();
        assertEquals(List.of(500L), revisions());
    }

    @Test
    void shouldAuditTheArchiveEveryFiveMinutes() throws Exception {
        List<Long> minutes = new ArrayList<>();
        archiving = new BackupLoop.Archiving() {
            @Override
            public void backedUp(long clusterId, long newest) {}

            @Override
            public boolean needsBackup() {
                return false;
            }

            @Override
            public void audit(BackupStore backups) {
                minutes.add(time.slept.toMinutes());
            }
        };

        run(Duration.ofMinutes(16));

        assertEquals(List.of(5L, 10L, 15L), minutes);
    }

    @Test
    void shouldNotBackUpAClusterThatTheArchiveShowsToBeAnother() throws Exception {
        archiving = new BackupLoop.Archiving() {
            @Override
            public void backedUp(long clusterId, long newest) {}

            @Override
            public boolean needsBackup() {
                return false;
            }

            @Override
            public void requireSameCluster() throws IOException {
                throw new IOException("another cluster");
            }
        };
        run(Duration.ofHours(1));
        assertEquals(List.of(), cluster.made);
    }

    @Test
    void shouldReadTheArchiveAgainAndDeleteItADayAfterItsBackup() throws Exception {
        BackupStore store = new DirectoryBackups(directory);
        Archive archive = store.archive(cluster.id);
        for (long index = 101; index <= 110; index++) {
            archive.add(SampleArchive.entries(index, index));
        }
        Files.writeString(
                Path.of(archive.locate(archive.after(101, file -> true).get(0))), "rot");
        for (int i = 0; i < 3; i++) {
            cron();
        }
        assertEquals(List.of("101-101", "102-110"), SampleArchive.ranges(store));
        assertEquals(1, output("the archive is corrupt").size(), steps.toString());
        for (int i = 0; i < 3; i++) {
            cron();
        }
        assertEquals(1, archive.after(100, file -> true).size(), "its backup went 18 hours ago");
        cron();
        assertEquals(List.of(), archive.after(100, file -> true));
        assertEquals(List.of("105-110"), SampleArchive.ranges(store));
    }

    @Test
    void shouldKeepTheArchiveOfAManualBackupOnlyWhileItsPeriodIsKept() throws Exception {
        BackupStore store = new DirectoryBackups(directory);
        for (long index = 101; index <= 110; index++) {
            store.archive(cluster.id).add(SampleArchive.entries(index, index));
        }
        saveManually();
        for (int i = 0; i < 5; i++) {
            cron();
        }
        assertEquals(List.of("100-110"), SampleArchive.ranges(store), "its hour left the rule 18 hours ago");

        cron();
        assertEquals(List.of("100-100", "105-110"), SampleArchive.ranges(store));
    }

    @Test
    void shouldReplaceACorruptBackupImmediately() throws Exception {
        cron();
        Files.delete(directory.resolve(good().get(0) + "/files/a.sst"));
        time.now = time.now.plusSeconds(1);

        loop(new RetentionRule(2, 0, 0)).once();

        assertEquals(2, cluster.made.size());
    }

    @Test
    void shouldContinueAlongsideABackupOfUnknownOriginAndKeepIt() throws Exception {
        cron();
        Files.writeString(directory.resolve(good().get(0) + "/manifest"), "damaged");
        for (int i = 0; i < 9; i++) {
            cron();
        }
        assertEquals(List.of(100L, 108L, 109L), revisions());
    }

    @Test
    void shouldRetryTransientFailuresOfASingleRun() throws Exception {
        cluster.errors.addAll(List.of(Kind.TIMEOUT, Kind.UNAVAILABLE, Kind.NO_LEADER, Kind.OVERLOADED));
        cron();
        assertEquals(1, cluster.made.size());
    }

    @Test
    void shouldNotRetryAPermanentFailureOfASingleRun() throws Exception {
        cluster.errors.add(Kind.PERMISSION_DENIED);
        assertThrows(CairnException.class, this::cron);
        assertEquals(0, cluster.made.size());
    }

    @Test
    void shouldNotRetryASingleRunForEver() throws Exception {
        cluster.errors.addAll(Collections.nCopies(BackupLoop.ONCE_ATTEMPTS, Kind.TIMEOUT));
        assertThrows(CairnException.class, this::cron);
        assertEquals(0, cluster.made.size());
    }

    @Test
    void shouldTakeItsOwnNameOnlyIfAnotherScheduleReportsNewerBackups() throws Exception {
        cron();
        cron();
        assertFalse(cluster.hasOwnName);

        cluster.lastUnderDefault = Optional.of(time.now.plusSeconds(1));
        cron();
        assertTrue(cluster.hasOwnName);
        assertEquals(good().getLast().time() + " " + EVERY, cluster.notes.getLast());
    }
}
