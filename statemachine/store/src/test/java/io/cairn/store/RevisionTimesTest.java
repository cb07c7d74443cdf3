package io.cairn.store;

import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.RevisionTimes.Lookup;
import io.cairn.store.model.Member;
import io.cairn.store.model.Restore;
import io.cairn.store.offline.StoreSeeder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevisionTimesTest {
    private static final Instant START = Instant.parse("2026-12-24T12:00:00Z");
    private static final long HOUR = 3_600_000;

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /** Applies an entry this many milliseconds after the start, and returns the revision. */
    private long apply(long millis, Command... commands) {
        fixture.timeMillis = START.toEpochMilli() + millis;
        fixture.apply(commands);
        return fixture.store.status().revision();
    }

    private long write(long millis) {
        return apply(millis, put("k", "v"));
    }

    private Lookup at(long millis) {
        try (View view = fixture.store.view()) {
            return view.times().revisionAt(START.plusMillis(millis));
        }
    }

    private Optional<Instant> timeOf(long revision) {
        try (View view = fixture.store.view()) {
            return view.times().timeOf(revision);
        }
    }

    private void assertUnknown(String reason, long millis) {
        Lookup lookup = at(millis);
        assertTrue(lookup instanceof Lookup.Unknown unknown && unknown.reason().contains(reason), lookup::toString);
    }

    private int rows() {
        try (PinnedView view = (PinnedView) fixture.store.view()) {
            return view.rows()
                    .meta()
                    .first(KeyRange.prefix(Bytes.utf8("time.")), Integer.MAX_VALUE)
                    .size();
        }
    }

    @Test
    void shouldAgreeWithAListOfAllWritesAcrossRestartsAndCompactions() throws IOException {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        apply(0, new Tick());
        TreeMap<Long, Long> written = new TreeMap<>(Map.of(1L, 0L));
        long now = 0;
        long compacted = 1;
        for (int step = 0; step < 400; step++) {
            now += random.nextInt(20) == 0 ? HOUR : 250L * random.nextInt(6);
            if (random.nextInt(3) == 0) {
                apply(now, new Tick());
            } else if (random.nextInt(20) == 0) {
                compacted = random.nextLong(compacted, written.lastKey() + 1);
                written.put(apply(now, put("k", "v"), new Compact(compacted)), now);
            } else {
                written.put(write(now), now);
            }
            if (step % 150 == 149) {
                close();
                open();
            }
            assertAgrees(
                    written, compacted, written.get(random.nextLong(1, written.lastKey() + 1)) + random.nextInt(2000));
        }
        written.tailMap(Math.max(2, compacted))
                .forEach((revision, millis) ->
                        assertEquals(Optional.of(START.plusSeconds(millis / 1000)), timeOf(revision)));
        assertEquals(Optional.empty(), timeOf(written.lastKey() + 1));
    }

    private void assertAgrees(TreeMap<Long, Long> written, long compacted, long millis) {
        long expected = written.values().stream()
                .filter(time -> time < millis / 1000 * 1000)
                .count();
        if (expected < compacted) {
            assertUnknown(compacted == 1 ? "" : "is compacted; the oldest revision is " + compacted, millis);
        } else {
            assertEquals(new Lookup.Found(expected), at(millis));
        }
    }

    /** Data that was imported from etcd has no timestamps. */
    @Test
    void shouldBeginWithTheFirstEntryThatHasATime() {
        fixture.apply(put("k", "v"));
        assertUnknown("snapshot files have no times", 1000);
        long timed = write(5000);

        assertUnknown("times are recorded from", 1000);
        assertEquals(new Lookup.Found(timed), at(6000));
    }

    @Test
    void shouldKeepRowsOnlyForSecondsWithWritesThatAreNotLongCompacted() {
        apply(0, new Tick());
        for (int second = 1; second <= 20; second++) {
            write(second * 10_000L);
            write(second * 10_000L + 999);
            apply(second * 10_000L + 5000, new Tick());
        }
        assertEquals(22, rows());

        long last = write(HOUR);
        apply(HOUR, new Compact(last));

        assertEquals(1, rows());
        assertEquals(new Lookup.Found(last), at(HOUR + 1000));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldNotPassOffABackupAsTheStateUntilItsRestore(boolean compact) throws IOException {
        apply(0, new Tick());
        long first = write(1000);
        long saved = write(5000);
        close();
        Restore restore = new Restore(5, saved, 3_000_000_000_000L, START.toEpochMilli() + 60_000);
        Member member = new Member(Fixture.ORIGIN, "n1", List.of(), List.of(), true);
        StoreSeeder.initialize(
                directory,
                new StoreSeeder.NewCluster(List.of(member), Fixture.configuration(member.id()), restore, compact));
        open();
        long next = write(70_000);

        assertUnknown("the cluster was restored at 2026-12-24T12:01:00Z", 30_000);
        assertEquals(new Lookup.Found(restore.firstRevision()), at(61_000));
        assertEquals(new Lookup.Found(next), at(71_000));
        assertEquals(Optional.of(START.plusSeconds(5)), timeOf(saved));
        if (compact) {
            assertUnknown("is compacted", 2000);
        } else {
            assertEquals(new Lookup.Found(first), at(2000));
        }
    }
}
