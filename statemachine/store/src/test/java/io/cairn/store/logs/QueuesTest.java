package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.store.Fixture;
import io.cairn.store.cluster.Tick;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.logs.SettleJobs.Verdict;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.Retention;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueuesTest {
    private static final CursorId QUEUE = new CursorId(LogSelector.prefix("j"), "q");

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
        fixture.timeMillis = 1000;
        fixture.apply(new Upgrade(ClusterVersion.V2_0, null));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void append(int records) {
        fixture.apply(
                Fixture.append("jobs", 0, Collections.nCopies(records, "r").toArray(String[]::new)));
    }

    private Outcome tryTake(int count, long lease, long lastReceipt) {
        return fixture.applyOne(new TakeJobs(QUEUE, "", OptionalLong.of(0), count, 5000, lease, lastReceipt));
    }

    private Outcome.Taken take(int count) {
        return (Outcome.Taken) tryTake(count, 0, 0);
    }

    private static SettleJobs settling(Outcome.Taken taken, Verdict verdict, long millis) {
        return new SettleJobs(
                QUEUE,
                taken.jobs().stream()
                        .map(job -> new SettleJobs.Settlement(job.sequence(), taken.receipt(), verdict, millis))
                        .toList());
    }

    private Outcome settle(Outcome.Taken taken, Verdict verdict, long millis) {
        return fixture.applyOne(settling(taken, verdict, millis));
    }

    private static List<String> jobs(Outcome taken) {
        return ((Outcome.Taken) taken)
                .jobs().stream()
                        .map(job -> job.sequence() + "#" + job.attempt())
                        .toList();
    }

    @Test
    void shouldCommitAJobOnceAndOnlyForItsHolder() {
        append(2);
        Outcome.Taken slow = take(1);
        assertInstanceOf(Outcome.Cursor.class, settle(take(9), Verdict.COMPLETE, 0));
        fixture.timeMillis += 4999;
        settle(slow, Verdict.EXTEND, 10);
        fixture.timeMillis += 9;
        assertEquals(List.of(), jobs(take(9)));
        fixture.timeMillis += 1;
        Outcome.Taken again = take(9);
        assertEquals(List.of("1#2"), jobs(again));
        Function<Outcome.Taken, Outcome> commit = taken -> fixture.applyOne(new Txn(
                List.of(), List.of(Fixture.append("out", 0, "x"), settling(taken, Verdict.COMPLETE, 0)), List.of()));
        assertInstanceOf(Outcome.Fenced.class, commit.apply(slow));
        assertInstanceOf(Outcome.Txn.class, commit.apply(again));
        assertInstanceOf(Outcome.Fenced.class, commit.apply(again));
        assertEquals(2, fixture.log("out").next());
    }

    @Test
    void shouldRetryByTimeAndCountOnlyFailedAttempts() {
        append(3);
        Outcome.Taken first = take(1);
        settle(take(1), Verdict.RELEASE, 100);
        settle(first, Verdict.RETRY, 200);
        Outcome.Taken third = take(9);
        assertEquals(List.of("3#1"), jobs(third));
        assertEquals(100, third.waitMillis());
        fixture.timeMillis += 200;
        assertEquals(List.of("2#1", "1#2"), jobs(take(9)));
        assertEquals(0, fixture.rows(UserDataRows.WAITING_JOB));
    }

    @Test
    void shouldReturnTheJobsOfALostResponseAndOfAnEndedLease() {
        append(2);
        fixture.apply(new LeaseGrant(7, 60));
        long received = ((Outcome.Taken) tryTake(1, 7, 0)).receipt();
        assertEquals(List.of("2#1"), jobs(tryTake(1, 7, received)));
        assertEquals(List.of("2#1"), jobs(tryTake(1, 7, received)));
        assertEquals(List.of(), jobs(take(9)));
        fixture.apply(new LeaseRevoke(7));
        assertInstanceOf(Outcome.Failed.class, tryTake(1, 7, 0));
        assertEquals(List.of("1#2", "2#2"), jobs(take(9)));
    }

    @Test
    void shouldNotMistakeADelayedAppendForAnImmediateOneWithTheSameKey() {
        Records records = Records.of(List.of(Bytes.utf8("v")));
        fixture.apply(new DelayAppend("jobs", records, 1000, false, "later"));
        fixture.apply(new Append("jobs", records, 0, 0, "now"));
        assertInstanceOf(Outcome.Failed.class, fixture.applyOne(new Append("jobs", records, 0, 0, "later")));
        assertInstanceOf(Outcome.Failed.class, fixture.applyOne(new DelayAppend("jobs", records, 1000, false, "now")));
        assertInstanceOf(
                Outcome.Appended.class, fixture.applyOne(new DelayAppend("jobs", records, 1000, false, "later")));
    }

    @Test
    void shouldKeepNoStateForTheJobsAfterAStuckOneAndHoldRetention() {
        fixture.apply(new Retain("jobs", new Retention(1, 0, 0, true)));
        take(1);
        append(2001);
        Outcome.Taken stuck = take(1);
        for (int i = 0; i < 10; i++) {
            settle(take(200), Verdict.COMPLETE, 0);
        }
        assertTrue(fixture.values(UserDataRows.QUEUE).get(0).length < 64);
        assertEquals(0, fixture.rows(UserDataRows.WAITING_JOB));
        assertEquals(1, fixture.log("jobs").first());
        settle(stuck, Verdict.COMPLETE, 0);
        fixture.timeMillis += RetentionRules.WAIT_MILLIS.get();
        fixture.apply(new Tick());
        assertEquals(2001, fixture.log("jobs").first());
    }

    @Test
    void shouldStopOnlyForARemovedRecordThatItStillNeeds() {
        append(3);
        settle(take(1), Verdict.RETRY, 100);
        settle(take(1), Verdict.COMPLETE, 0);
        fixture.apply(new Trim("jobs", 3));
        assertEquals(List.of("3#1"), jobs(take(9)));
        fixture.timeMillis += 100;
        take(9);
        assertEquals(
                LogGap.Kind.JOB_REMOVED, ((Outcome.Gap) tryTake(1, 0, 0)).gap().kind());
        fixture.apply(new ClaimCursor.SkipRemoved(QUEUE, 0));
        append(1);
        assertEquals(1, take(9).jobs().size());
        append(1);
        fixture.apply(new Trim("jobs", 6));
        assertInstanceOf(Outcome.Gap.class, tryTake(1, 0, 0));
    }

    @Test
    void shouldStartOverAfterAResetAndExcludeOtherConsumers() {
        append(2);
        settle(take(1), Verdict.RETRY, 100);
        Outcome.Taken held = take(1);
        assertInstanceOf(Outcome.Failed.class, fixture.applyOne(new AcquireCursor(QUEUE, OptionalLong.empty())));
        fixture.apply(new AcquireCursor(QUEUE, OptionalLong.of(0)));
        assertEquals(0, fixture.rows(UserDataRows.WAITING_JOB));
        assertEquals(List.of("1#1", "2#1"), jobs(take(9)));
        assertInstanceOf(Outcome.Fenced.class, settle(held, Verdict.COMPLETE, 0));
        fixture.apply(new DeleteCursor(QUEUE));
        assertEquals(0, fixture.rows(UserDataRows.QUEUE));
        assertInstanceOf(
                Outcome.Fenced.class, fixture.applyOne(new TakeJobs(QUEUE, "", OptionalLong.empty(), 1, 1, 0, 0)));
    }

    @Test
    void shouldRejectATakeBeyondTheLimitOfJobsInFlight() {
        append(JobQueue.IN_FLIGHT_MAX + 1);
        for (int i = 0; i < JobQueue.IN_FLIGHT_MAX / TakeJobs.COUNT_MAX; i++) {
            take(TakeJobs.COUNT_MAX);
        }
        assertEquals("the queue q has 4096 jobs in flight, which is the limit", Fixture.rejection(tryTake(1, 0, 0)));
    }

    private long delay(String value, long millis, String key) {
        return ((Outcome.Appended) fixture.applyOne(new DelayAppend(
                        "later", Records.labelled(List.of(NewRecord.of(value).tag("t"))), millis, false, key)))
                .sequence();
    }

    @Test
    void shouldAppendADelayedRecordOnceAndNotEarly() {
        long repeated = delay("b", 200, "key");
        assertEquals(repeated, delay("b", 200, "key"));
        delay("a", 100, "");
        long cancelled = delay("c", 50, "");
        assertInstanceOf(Outcome.Trimmed.class, fixture.applyOne(new CancelAppend("later", cancelled)));
        fixture.timeMillis += 99;
        fixture.apply(new Tick());
        assertEquals(1, fixture.log("later").next());
        assertEquals(1100, fixture.store.nextDueMillis());
        fixture.timeMillis += 101;
        fixture.apply(new Tick());
        assertEquals(
                List.of("a", "b"),
                fixture.read("later", 1).stream()
                        .map(record -> record.value().text())
                        .toList());
        assertInstanceOf(Outcome.Failed.class, fixture.applyOne(new CancelAppend("later", repeated)));
        assertEquals(0, fixture.rows(UserDataRows.DELAYED_APPEND));
        assertEquals(fixture.log("later").bytes(), fixture.store.usage().recordBytes());
    }
}
