package io.cairn.store.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.KeyPrecounter;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.RecentCursor;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/** The cost of a read must not depend on what was deleted before. Measured in the steps of RocksDB's iterators. */
@Tag("thorough")
class AgedStoreTest {
    private static final int ROWS = 2000;
    private static final int STEPS_MAX = 600;
    private static final int COMMANDS_PER_ENTRY = 50;
    private static final KeyRange JOBS = KeyRange.prefix(Bytes.utf8("job/"));

    /** Commands are a verb and a number. */
    private static final StateMachine QUEUE = new StateMachine() {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            String[] words = command.text().split(" ");
            int number = Integer.parseInt(words[1]);
            Bytes job = Bytes.utf8(job(number));
            switch (words[0]) {
                case "add" -> transaction.put(job, job);
                case "schedule" -> transaction.schedule(job, Instant.ofEpochMilli(number));
                case "cancel" -> transaction.cancel(job);
                default ->
                    transaction.scan(JOBS, (key, value) -> {
                        assertEquals(job, key);
                        transaction.delete(key);
                        return false;
                    });
            }
            return command;
        }

        @Override
        public void onTimer(Bytes id, Transaction transaction) {}
    };

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
        fixture.store.use(QUEUE);
        fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(QUEUE)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldFindTheFirstKeyAfterDeletesInOrder() {
        putJobs(ROWS + 1);
        each(ROWS, i -> Fixture.delete(job(i)));
        assertCheap(() -> assertFirst(ROWS, 1, 0));
    }

    @Test
    void shouldFindTheLastKeyAfterARangeDelete() {
        putJobs(ROWS + 1);
        fixture.apply(new DeleteRange(new KeyRange(Bytes.utf8(job(1)), JOBS.end()), false));
        assertCheap(() -> assertFirst(0, 1, 0));
        assertCheap(() -> fixture.apply(new DeleteRange(JOBS, false)));
    }

    @Test
    void shouldStepOverScatteredDeletesOnlyOnce() throws IOException {
        putJobs(ROWS + 1);
        each(ROWS, i -> Fixture.delete(job((int) (i * 7919L % ROWS))));
        fixture.close();
        fixture = new Fixture(directory);
        assertFirst(ROWS, 1, 0);
        fixture.apply(Fixture.put("other", ""));
        assertCheap(() -> assertFirst(ROWS, 1, 0));
    }

    @Test
    void shouldKeepALockCheapWhoseKeysLieAmongDeletedOnes() {
        putJobs(ROWS);
        fixture.apply(new DeleteRange(JOBS, false));
        int rounds = 200;
        long steps = 0;
        for (int round = 1; round <= rounds; round++) {
            int holder = round * 7919 % ROWS;
            steps += steps(() -> {
                fixture.apply(Fixture.put(job(holder), ""), firstInTxn());
                assertFirst(holder, 1, 0);
                fixture.apply(Fixture.delete(job(holder)));
            });
        }
        assertTrue(steps / rounds <= STEPS_MAX, steps / rounds + " steps a round");
    }

    @Test
    void shouldReadARecentRevisionWithoutTheDeletedKeys() {
        putJobs(ROWS + 1);
        each(ROWS, i -> Fixture.delete(job(i)));
        long revision = fixture.store.status().revision();
        each(20, i -> Fixture.put("other", ""));
        assertCheap(() -> assertFirst(ROWS, 1, revision));
    }

    @Test
    void shouldReadAnOldRevisionAtTheCostOfTheChangesSinceIfMoreKeysWereDeletedBefore() {
        int deleted = 10 * ROWS;
        putJobs(deleted + 1);
        fixture.apply(new DeleteRange(new KeyRange(JOBS.start(), Bytes.utf8(job(deleted))), false));
        long revision = fixture.store.status().revision();
        each(RecentCursor.CHANGES_MAX + 1, i -> Fixture.put("other", ""));

        long steps = steps(() -> assertFirst(deleted, 1, revision));

        assertTrue(steps < deleted / 4, steps + " steps");
    }

    @Test
    void shouldReadASmallRangeWithoutTheChangesOfOneLargeRevision() {
        putJobs(1);
        long revision = fixture.store.status().revision();
        each(ROWS, i -> Fixture.put("other" + i, ""));
        long before = fixture.store.status().revision();
        fixture.apply(new DeleteRange(KeyRange.prefix(Bytes.utf8("other")), false));

        assertCheap(() -> assertFirst(0, 1, revision));
        assertCheap(() -> assertFirst(0, 1, before));
    }

    @Test
    void shouldStepOverCollectedIndexRowsOnlyOnce() {
        putJobs(ROWS + 1);
        each(ROWS, i -> Fixture.delete(job(i)));
        fixture.apply(Fixture.put("other", ""));
        long revision = fixture.store.status().revision();
        compactAndCollect();
        each(RecentCursor.CHANGES_MAX + 1, i -> Fixture.put("other", ""));
        assertFirst(ROWS, 1, revision);
        assertCheap(() -> assertFirst(ROWS, 1, revision));
    }

    @Test
    void shouldCollectGarbageInLinearTime() {
        each(ROWS, i -> Fixture.put(job(ROWS - i), ""));
        each(ROWS, i -> Fixture.delete(job(ROWS - i)));
        fixture.apply(Fixture.put("other", ""));
        long steps = steps(this::compactAndCollect);
        assertTrue(steps < 10L * ROWS, steps + " steps");
    }

    @Test
    void shouldCollectTheLivesOfOneKeyInLinearTime() {
        each(ROWS, i -> i % 2 == 0 ? Fixture.put("lock", "") : Fixture.delete("lock"));
        long steps = steps(this::compactAndCollect);
        assertTrue(steps < 100L * ROWS, steps + " steps");
    }

    @Test
    void shouldTakeTheFirstJobOfAQueue() {
        each(2 * ROWS, i -> submit(i % 2 == 0 ? "add" : "take", i / 2));
        for (int i = ROWS; i < ROWS + 100; i++) {
            int number = i;
            fixture.apply(submit("add", number));
            assertCheap(() -> fixture.apply(submit("take", number)));
        }
        assertEquals(0, fixture.store.usage().machineKeys());
    }

    @Test
    void shouldFireATimerBeforeCancelledOnes() {
        each(ROWS, i -> submit("schedule", 1_000_000 + i));
        each(ROWS, i -> submit("cancel", 1_000_000 + i));
        fire(1);
        assertCheap(() -> fire(2));
    }

    private void fire(int millis) {
        fixture.apply(submit("schedule", millis));
        fixture.timeMillis = millis;
        fixture.apply(Fixture.put("other", ""));
        assertEquals(0, fixture.store.usage().timers());
    }

    @Test
    void shouldReadATrimmedLog() {
        each(2 * ROWS, i -> i % 2 == 0 ? Fixture.append("log", 0, "record") : new Trim("log", i / 2 + 1));
        assertCheap(() -> assertEquals(1, fixture.read("log", ROWS).size()));
    }

    @Test
    void shouldListLeasesAfterManyWereRevoked() {
        each(ROWS + 1, i -> new LeaseGrant(i + 1, 60));
        each(ROWS, i -> new LeaseRevoke(i + 1));
        assertCheap(() -> {
            List<Long> ids = new ArrayList<>();
            try (View view = fixture.store.view()) {
                view.leases(lease -> ids.add(lease.id()));
            }
            assertEquals(List.of(ROWS + 1L), ids);
        });
    }

    @Test
    void shouldCountKeysOnlyOnce() {
        putJobs(ROWS);
        assertFirst(0, ROWS, 0);
        long revision = fixture.store.status().revision();
        fixture.apply(Fixture.delete(job(7)), Fixture.put(job(ROWS), ""), Fixture.put(job(ROWS + 1), ""));
        assertCheap(() -> assertFirst(0, ROWS + 1, 0));
        assertCheap(() -> assertFirst(0, ROWS, revision));
        assertCheap(() -> {
            Outcome.Txn txn = (Outcome.Txn)
                    fixture.apply(Fixture.delete(job(8)), firstInTxn()).get(1);
            assertEquals(ROWS, ((Outcome.Range) txn.outcomes().get(0)).count());
        });
    }

    @Test
    void shouldCountNewKeysBeforeAClientRequestsThem() {
        countAhead();
        int keys = KeyPrecounter.SPAN_KEYS_MAX + ROWS;
        putJobs(keys);
        countAhead();
        assertCheap(() -> assertFirst(0, keys, 0));
    }

    private void countAhead() {
        try (View view = fixture.store.view()) {
            while (view.countAhead()) {
                Thread.onSpinWait();
            }
        }
    }

    @Test
    void shouldCountAListOnceWhileItsRevisionAges() {
        putJobs(ROWS);
        long revision = fixture.store.status().revision();
        assertFirst(0, ROWS, 0);
        fixture.apply(Fixture.delete(job(7)));
        assertFirst(0, ROWS, revision);
        each(RecentCursor.CHANGES_MAX + 1, i -> Fixture.put("other", ""));
        assertCheap(() -> assertFirst(0, ROWS, revision));
    }

    @Test
    void shouldPassOnWhatTheReaderOfAnOldViewHasFound() {
        putJobs(ROWS);
        try (View old = fixture.store.view()) {
            each(100, i -> Fixture.delete(job(i)));
            old.range(first(0));
        }
        assertCheap(() -> assertFirst(100, ROWS - 100, 0));
    }

    @Test
    void shouldNotKeepAllChangesForAnOldView() {
        putJobs(ROWS);
        try (PinnedView old = (PinnedView) fixture.store.view()) {
            String longKey = "x".repeat((int) ScanHintsCache.Chain.BYTES_MAX / 8);
            each(9, i -> Fixture.put(longKey, ""));
            old.range(first(0));
            assertFalse(old.pin().hints().counts().spans().all().isEmpty());
        }
        assertEquals(List.of(), hints().counts().spans().all());
    }

    @Test
    void shouldForgetAGapThatIsFilledAgain() {
        putJobs(ROWS);
        fixture.apply(new DeleteRange(JOBS, false));
        assertEquals(1, hints().gaps(Family.LATEST).spans().all().size());
        putJobs(ROWS);
        assertEquals(List.of(), hints().gaps(Family.LATEST).spans().all());
    }

    @Test
    void shouldBoundTheHeapForGaps() {
        String suffix = "x".repeat((int) Spans.BYTES_MAX / 20);
        int run = (int) GapSearch.SKIPS_MAX;
        each(20 * run, i -> Fixture.put(i % run == 0 ? job(i) + suffix : job(i), ""));
        each(20 * run, i -> Fixture.delete(job(i)));
        assertEquals(20, fixture.all().size());
        Spans gaps = hints().gaps(Family.LATEST).spans();
        assertTrue(gaps.fits() && !gaps.all().isEmpty(), gaps.bytes() + " bytes");
    }

    @Test
    void shouldNotStopAtEachOfManyShortGaps() {
        int run = (int) GapSearch.SKIPS_MAX * 2 / 3;
        putJobs(50 * run);
        each(50 * run, i -> i % run == 0 ? Fixture.put(job(i), "") : Fixture.delete(job(i)));
        int before = hints().gaps(Family.LATEST).spans().all().size();
        assertEquals(50, fixture.all().size());
        int found = hints().gaps(Family.LATEST).spans().all().size() - before;
        assertTrue(found <= 16, found + " gaps");
    }

    private ScanHints hints() {
        try (PinnedView view = (PinnedView) fixture.store.view()) {
            return view.pin().hints();
        }
    }

    private void compactAndCollect() {
        fixture.apply(new Compact(fixture.store.status().revision()));
        while (fixture.store.tables().collectGarbage(100) > 0) {
            Thread.onSpinWait();
        }
    }

    private void assertFirst(int job, long count, long revision) {
        Outcome.Range range = (Outcome.Range) fixture.range(first(revision));
        assertEquals(job(job), range.kvs().get(0).key().text());
        assertEquals(count, range.count());
    }

    private static Range first(long revision) {
        return new Range(JOBS, 1, revision, Range.Order.NONE, Range.Target.KEY, false, false, 0, 0, 0, 0);
    }

    private static Command firstInTxn() {
        return new Txn(List.of(), List.of(first(0)), List.of());
    }

    private void putJobs(int count) {
        each(count, i -> Fixture.put(job(i), "value"));
    }

    private void each(int count, IntFunction<Command> command) {
        for (int from = 0; from < count; from += COMMANDS_PER_ENTRY) {
            fixture.apply(IntStream.range(from, Math.min(count, from + COMMANDS_PER_ENTRY))
                    .mapToObj(command)
                    .toArray(Command[]::new));
        }
    }

    private static Command submit(String verb, int number) {
        return new Submit(Bytes.utf8(verb + " " + number));
    }

    private static String job(int number) {
        return "job/" + (10_000_000 + number);
    }

    private void assertCheap(Runnable action) {
        long steps = steps(action);
        assertTrue(steps <= STEPS_MAX, steps + " steps");
    }

    private long steps(Runnable action) {
        RocksDB rocks;
        try (PinnedView view = (PinnedView) fixture.store.view()) {
            rocks = view.database().rocks();
        }
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        PerfContext context = rocks.getPerfContext();
        context.reset();
        action.run();
        long steps = context.getInternalKeySkippedCount() + context.getInternalDeleteSkippedCount();
        rocks.setPerfLevel(PerfLevel.DISABLE);
        return steps;
    }
}
