package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.common.Shard;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.cluster.Tick;
import io.cairn.store.keys.Txn;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Retention;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class CursorRulesTest {
    private static final CursorId PREFIX = new CursorId(LogSelector.prefix("o/"), "c");
    private static final CursorId SINGLE = new CursorId(LogSelector.log("o/1"), "c");

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("old"));
        fixture.timeMillis = 1000;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private Outcome tryAcquire(CursorId cursor) {
        return fixture.applyOne(new AcquireCursor(cursor, OptionalLong.empty()));
    }

    private long acquire(CursorId cursor) {
        return ((Outcome.Cursor) tryAcquire(cursor)).epoch();
    }

    private long sequence(String log, long position) {
        return fixture.read(log, position).get(0).sequence();
    }

    private Outcome bill(CursorId cursor, long epoch, long after) {
        return fixture.applyOne(new Txn(
                List.of(),
                List.of(Fixture.append("invoices", 0, "i"), new MoveCursor(cursor, epoch, after)),
                List.of()));
    }

    private static Outcome gap(LogGap.Kind kind, String log, long number) {
        return new Outcome.Gap(1, new LogGap(kind, log, number));
    }

    @Test
    void shouldCommitEachRecordOnceAndOnlyForTheNewestConsumer() {
        fixture.apply(Fixture.append("o/1", 0, "a", "b"));
        long first = acquire(PREFIX);
        assertInstanceOf(Outcome.Txn.class, bill(PREFIX, first, sequence("o/1", 1)));
        assertEquals(
                "the cursor has already passed sequence number 1",
                Fixture.rejection(bill(PREFIX, first, sequence("o/1", 1))));

        Outcome.Cursor second = (Outcome.Cursor) tryAcquire(PREFIX);

        assertEquals(sequence("o/1", 1), second.after());
        assertEquals(new Outcome.Fenced(1), bill(PREFIX, first, sequence("o/1", 2)));
        assertInstanceOf(Outcome.Gap.class, bill(PREFIX, second.epoch(), Long.MAX_VALUE));
        fixture.apply(new DeleteCursor(PREFIX));
        assertEquals(new Outcome.Fenced(1), bill(PREFIX, second.epoch(), sequence("o/1", 2)));
        assertEquals(2, fixture.log("invoices").next());
    }

    @Test
    void shouldNeedAResetAfterATrimUnlessItsConsumerHadTheRecords() {
        fixture.apply(Fixture.append("o/1", 0, "a", "b", "c"));
        long received = sequence("o/1", 2);
        long epoch = acquire(PREFIX);
        acquire(SINGLE);

        fixture.apply(new Trim("o/1", 3));

        assertEquals(gap(LogGap.Kind.TRIMMED, "o/1", 3), tryAcquire(PREFIX));
        bill(PREFIX, epoch, received);
        assertInstanceOf(Outcome.Cursor.class, tryAcquire(PREFIX));
        assertEquals(gap(LogGap.Kind.TRIMMED, "o/1", 3), tryAcquire(SINGLE));
        fixture.apply(new AcquireCursor(SINGLE, OptionalLong.of(0)));
        assertInstanceOf(Outcome.Cursor.class, tryAcquire(SINGLE));
    }

    @Test
    void shouldProtectALogFromDeletionUntilItIsConsumedOrForced() {
        fixture.apply(Fixture.append("o/1", 0, "a"), Fixture.append("o/2", 0, "b"));
        long epoch = acquire(PREFIX);
        assertEquals(
                "the cursor c has not consumed the log o/1; wait for it, or force the deletion",
                Fixture.rejection(fixture.applyOne(new DeleteLog("o/1", false))));

        bill(PREFIX, epoch, sequence("o/1", 1));
        assertInstanceOf(Outcome.Trimmed.class, fixture.applyOne(new DeleteLog("o/1", false)));
        assertInstanceOf(Outcome.Cursor.class, tryAcquire(PREFIX));

        fixture.apply(new DeleteLog("o/2", true));
        assertEquals(gap(LogGap.Kind.DELETED, "o/2", 0), tryAcquire(PREFIX));
    }

    @Test
    void shouldNotContinueOnANewLogWithTheNameOfItsOwn() {
        fixture.apply(Fixture.append("o/1", 0, "old"));
        long epoch = acquire(SINGLE);
        bill(SINGLE, epoch, sequence("o/1", 1));

        fixture.apply(new DeleteLog("o/1", false), Fixture.append("o/1", 0, "new"));

        assertEquals(gap(LogGap.Kind.DELETED, "o/1", 0), bill(SINGLE, epoch, sequence("o/1", 1)));
        assertEquals(gap(LogGap.Kind.DELETED, "o/1", 0), tryAcquire(SINGLE));
    }

    @Test
    void shouldProtectANewLogWithTheNameOfItsOwnUntilItIsReset() {
        fixture.apply(Fixture.append("o/1", 0, "old"));
        acquire(SINGLE);
        fixture.apply(
                new DeleteLog("o/1", true),
                new Retain("o/1", new Retention(1, 0, 0, true)),
                Fixture.append("o/1", 0, "a", "b"));

        assertEquals(1, fixture.log("o/1").first());
        assertInstanceOf(Outcome.Failed.class, fixture.applyOne(new DeleteLog("o/1", false)));
    }

    @Test
    void shouldMakeARetentionWaitForTheSlowestCursor() {
        long prefix = acquire(PREFIX);
        long single = acquire(SINGLE);
        fixture.apply(
                new Retain("o/1", new Retention(1, 0, 10 * RetentionRules.WAIT_MILLIS.get(), true)),
                Fixture.append("o/1", 0, "a", "b", "c", "d"));
        long second = sequence("o/1", 2);
        long last = sequence("o/1", 4);
        assertEquals(1, fixture.log("o/1").first());

        bill(PREFIX, prefix, second);
        bill(SINGLE, single, last);
        assertEquals(3, fixture.log("o/1").first());

        bill(PREFIX, prefix, last);
        assertEquals(fixture.timeMillis + RetentionRules.WAIT_MILLIS.get(), fixture.store.nextDueMillis());
        fixture.timeMillis += RetentionRules.WAIT_MILLIS.get();
        fixture.apply(new Tick());
        assertEquals(4, fixture.log("o/1").first());
        assertEquals(1000 + 10 * RetentionRules.WAIT_MILLIS.get(), fixture.store.nextDueMillis());
    }

    /** Runs all timers that are due within ten minutes, and returns the number of entries that this took. */
    private int runTimers() {
        int entries = 0;
        for (long end = fixture.timeMillis + 10 * RetentionRules.WAIT_MILLIS.get();
                fixture.store.nextDueMillis() <= end;
                entries++) {
            fixture.timeMillis = Math.max(fixture.timeMillis, fixture.store.nextDueMillis());
            fixture.apply(new Tick());
        }
        return entries;
    }

    private long emptyLogs(int logs) {
        return IntStream.range(0, logs)
                .filter(i -> fixture.log("o/" + i).first() == 2)
                .count();
    }

    @Test
    void shouldDoNothingForLogsThatWaitUntilTheirCursorChanges() {
        fixture.apply(new Upgrade(ClusterVersion.V2_0, null));
        long epoch = acquire(PREFIX);
        for (int i = 0; i < 1200; i++) {
            fixture.apply(new Retain("o/" + i, new Retention(0, 0, 1000, true)), Fixture.append("o/" + i, 0, "r"));
        }
        runTimers();
        assertEquals(0, runTimers());
        assertEquals(0, emptyLogs(1200));

        bill(PREFIX, epoch, sequence("o/599", 1));
        runTimers();
        assertEquals(600, emptyLogs(1200));
        assertEquals(0, runTimers());

        fixture.apply(new DeleteLog("o/1199", true), new DeleteCursor(PREFIX));
        runTimers();
        assertEquals(1199, emptyLogs(1200));
        assertEquals(0, fixture.rows(UserDataRows.LOG_WAITING));
    }

    @Test
    void shouldResumeLogsThatWaitedForAShardThatWasSplit() {
        fixture.apply(
                new Upgrade(ClusterVersion.V2_0, null), new ClaimCursor.Create(PREFIX.with(new Shard(0, 2)), 0, ""));
        for (int i = 0; i < 20; i++) {
            fixture.apply(new Retain("o/" + i, new Retention(0, 0, 1000, true)), Fixture.append("o/" + i, 0, "r"));
        }
        runTimers();
        long last = sequence("o/19", 1);

        fixture.apply(new ClaimCursor.Create(PREFIX.with(new Shard(0, 4)), 0, ""));
        runTimers();
        assertEquals(0, emptyLogs(20));

        fixture.apply(new AcquireCursor(PREFIX, OptionalLong.of(last)));
        runTimers();
        assertEquals(20, emptyLogs(20));
        assertEquals(0, fixture.rows(UserDataRows.LOG_WAITING));
    }

    @Test
    void shouldMarkExactlyTheCursorsOnALog() {
        List<String> texts =
                List.of("", "a", "o", "o/", "o/0", "o/1", "o/1/", "o/12", "o/123", "o/1234", "o/2", "o.", "p", "ö");
        texts.forEach(text -> acquire(new CursorId(LogSelector.prefix(text), "c")));
        texts.stream().skip(1).forEach(text -> acquire(new CursorId(LogSelector.log(text), "c")));

        fixture.apply(Fixture.append("o/123", 0, "x"), new Trim("o/123", 2));

        try (View view = fixture.store.view()) {
            view.logs()
                    .cursors()
                    .forEach(cursor ->
                            assertEquals(cursor.id().logs().matches("o/123"), cursor.gap() != null, cursor.toString()));
        }
    }

    @Test
    void shouldBoundTheNumberOfCursors() {
        IntStream.range(0, CursorRules.COUNT_MAX).forEach(i -> acquire(new CursorId(LogSelector.log("l"), "c" + i)));

        assertEquals(
                "the cluster has 1024 cursors; delete those that are unused", Fixture.rejection(tryAcquire(PREFIX)));
        assertInstanceOf(Outcome.Cursor.class, tryAcquire(new CursorId(LogSelector.log("l"), "c0")));
    }

    @Test
    void shouldCommitWithWritesDuringANoSpaceAlarmOnceTheUpgradeIsFinalized() {
        fixture.apply(Fixture.append("o/1", 0, "a"), new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), true));
        long epoch = acquire(SINGLE);
        Outcome noSpace = new Outcome.Rejected(1, Outcome.Reason.NO_SPACE);
        assertEquals(noSpace, bill(SINGLE, epoch, sequence("o/1", 1)));

        fixture.apply(new Upgrade(ClusterVersion.V1_1, null));

        assertInstanceOf(Outcome.Txn.class, bill(SINGLE, epoch, sequence("o/1", 1)));
        assertEquals(noSpace, fixture.applyOne(Fixture.append("invoices", 0, "i")));
        assertEquals(
                noSpace,
                fixture.applyOne(new Txn(
                        List.of(),
                        List.of(new MoveCursor(SINGLE, epoch, 2)),
                        List.of(Fixture.append("invoices", 0, "i")))));
    }
}
