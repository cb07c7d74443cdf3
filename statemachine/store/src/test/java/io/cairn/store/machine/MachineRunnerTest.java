package io.cairn.store.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.PublishEntryLimit;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Versions;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.OpenSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operations that are available to a state machine. */
@Tag("thorough")
class MachineRunnerTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final Versions.Machine SCRIPTED = new Versions.Machine("Scripted", 1);

    @TempDir
    Path directory;

    private Fixture fixture;
    private Consumer<Transaction> command = transaction -> {};
    private BiConsumer<Bytes, Transaction> timer = (id, transaction) -> transaction.append("fired", id);

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
        fixture.timeMillis = 1000;
        fixture.store.use(new StateMachine() {
            @Override
            public String name() {
                return SCRIPTED.name();
            }

            @Override
            public Bytes apply(Bytes body, Transaction transaction) {
                command.accept(transaction);
                return body;
            }

            @Override
            public void onTimer(Bytes id, Transaction transaction) {
                timer.accept(id, transaction);
            }
        });
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void activate() {
        fixture.apply(new Upgrade(ClusterVersion.latest(), SCRIPTED));
    }

    private Outcome submit(Consumer<Transaction> work) {
        command = work;
        return fixture.applyOne(new Submit(A));
    }

    private Bytes stored(Bytes key) {
        try (View view = fixture.store.view()) {
            return view.machineKeys().get(key);
        }
    }

    private List<String> firedBy(long timeMillis) {
        fixture.timeMillis = timeMillis;
        fixture.apply(new Tick());
        return fixture.read("fired", 1).stream()
                .map(entry -> entry.value().text())
                .toList();
    }

    private static SetAlarm noSpace(boolean active) {
        return new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), active);
    }

    private int checksumAfterRejecting(Path store, String reason) throws IOException {
        fixture.close();
        directory = store;
        open();
        activate();
        fixture.apply(new OpenSession(7));
        command = transaction -> {
            throw new Rejection(reason);
        };
        fixture.apply(Envelope.of(new Submit(A)).with(new RequestId(0, 7, 1)));
        try (View view = fixture.store.view()) {
            return view.checksum();
        }
    }

    @Test
    void shouldHaveTheSameChecksumAsAPeerThatGaveAnotherReason(@TempDir Path one, @TempDir Path other)
            throws IOException {
        assertEquals(
                checksumAfterRejecting(one, "too late at 12:00:00.001"),
                checksumAfterRejecting(other, "too late at 12:00:00.002"));
    }

    @Test
    void shouldKeepItsKeysApartFromThoseOfClients() {
        activate();
        submit(transaction -> {
            transaction.put(A, A);
            transaction.shared().put(B, A);
        });
        assertEquals(List.of(B), fixture.all().stream().map(kv -> kv.key()).toList());

        fixture.apply(Fixture.put("a", "theirs"), new DeleteRange(KeyRange.all(), false));

        assertEquals(A, stored(A));
    }

    @Test
    void shouldRejectAClientsCommandUntilAStateMachineIsActive() {

        assertEquals(new Outcome.Rejected(1, Reason.NO_STATE_MACHINE), submit(transaction -> {}));
    }

    @Test
    void shouldStopAPeerWhoseStateMachineIsOlderThanTheActiveOne() {
        activate();
        fixture.apply(new Upgrade(ClusterVersion.latest(), new Versions.Machine("Scripted", 2)));

        assertThrows(FaultException.class, () -> submit(transaction -> {}));
    }

    @Test
    void shouldUndoTheWholeTransactionOfARejectedCommandAndRememberWhy() {
        activate();
        fixture.apply(new OpenSession(7));
        command = transaction -> {
            transaction.put(A, A);
            transaction.append("log", A);
            transaction.schedule(A, Instant.EPOCH);
            throw new Rejection("not today");
        };
        Txn txn = new Txn(List.of(), List.of(Fixture.put("k", "v"), new Submit(A)), List.of());
        for (int copy = 0; copy < 2; copy++) {
            Outcome outcome = fixture.applyOne(Envelope.of(txn).with(new RequestId(0, 7, 1)));
            assertEquals("not today", ((Rejection) ((Outcome.Failed) outcome).cause()).reason());
            command = transaction -> {};
        }

        assertNull(stored(A));
        assertEquals(List.of(), fixture.all());
        assertEquals(1, fixture.log("log").next());
        assertEquals(List.of(), firedBy(2000));
    }

    @Test
    void shouldScanStoredAndPendingKeysInOrder() {
        activate();
        submit(transaction -> List.of("b", "d", "f").forEach(key -> transaction.put(Bytes.utf8(key), A)));
        List<String> seen = new ArrayList<>();

        submit(transaction -> {
            List.of("a", "d", "e", "g", "h").forEach(key -> transaction.put(Bytes.utf8(key), B));
            transaction.delete(B);
            transaction.scan(KeyRange.all(), (key, value) -> {
                transaction.delete(Bytes.utf8("f"));
                return seen.add(key + "=" + value) && !key.text().equals("g");
            });
        });

        assertEquals(List.of("a=b", "d=b", "e=b", "f=a", "g=b"), seen);
    }

    @Test
    void shouldKeepWhatAVisitorChangedBeforeItThrew() {
        activate();
        submit(transaction -> {
            transaction.put(A, A);
            assertThrows(
                    Rejection.class,
                    () -> transaction.scan(KeyRange.all(), (key, value) -> {
                        transaction.put(B, transaction.get(A));
                        throw new Rejection("caught by the machine");
                    }));
            transaction.delete(A);
        });

        assertNull(stored(A));
        assertEquals(A, stored(B));
    }

    @Test
    void shouldRejectACommandThatCatchesTheLimitEvenIfNoneIsPublished() {
        activate();
        Bytes large = Bytes.unsafeWrap(new byte[1 << 20]);

        Outcome outcome = submit(transaction -> assertThrows(RuntimeException.class, () -> {
            while (true) {
                transaction.put(A, large);
            }
        }));

        assertEquals(new Outcome.Rejected(1, Reason.TOO_LARGE), outcome);
    }

    /** A peer's determinism check drops such deletes, but recovery replays the Raft log without that check. */
    @Test
    void shouldChargeNothingForDeletingAKeyThatDoesNotExist() {
        activate();
        fixture.apply(new PublishEntryLimit(Fixture.ORIGIN, 100_000));

        Outcome outcome = submit(transaction -> IntStream.range(0, 1000).forEach(again -> transaction.delete(A)));

        assertInstanceOf(Outcome.MachineResult.class, outcome);
    }

    @Test
    @Tag("slow")
    void shouldCheckTheGrowthOfManyCommandsInOneTransactionInLinearTime() {
        activate();
        Txn commands = new Txn(List.of(), Collections.nCopies(8000, new Submit(A)), List.of());
        AtomicInteger keys = new AtomicInteger();
        command = transaction -> transaction.put(Bytes.utf8("k" + keys.getAndIncrement() % 8000), A);
        fixture.apply(commands, noSpace(true));

        assertInstanceOf(Outcome.Txn.class, assertTimeout(Duration.ofSeconds(10), () -> fixture.applyOne(commands)));
    }

    @Test
    void shouldPassTheUserAndATimeThatNeverDecreases() {
        activate();
        List<String> seen = new ArrayList<>();
        command =
                transaction -> seen.add(transaction.user() + transaction.time().toEpochMilli());
        fixture.timeMillis = 999;

        fixture.apply(Envelope.of(new Submit(A)).with(new Principal("ana", 0)), Envelope.of(new Submit(A)));

        assertEquals(List.of("ana1000", "1000"), seen);
    }

    @Test
    void shouldFireEachTimerOnceInOrderAndNeverEarly() throws IOException {
        activate();
        submit(transaction -> {
            transaction.schedule(A, Instant.ofEpochMilli(1500));
            transaction.schedule(A, Instant.ofEpochMilli(3000).plusNanos(1));
            transaction.schedule(B, Instant.ofEpochMilli(3000));
            transaction.schedule(Bytes.utf8("cancelled"), Instant.MIN);
            transaction.cancel(Bytes.utf8("cancelled"));
            transaction.schedule(Bytes.utf8("never"), Instant.MAX);
        });
        assertEquals(List.of(), firedBy(2999));
        assertEquals(3000, fixture.store.nextDueMillis());
        fixture.close();
        open();

        assertEquals(List.of("b"), firedBy(3000));
        assertEquals(List.of("b", "a"), firedBy(3001));
        assertEquals(List.of("b", "a"), firedBy(9000));
        assertEquals(Long.MAX_VALUE, fixture.store.nextDueMillis());
        assertEquals(1, fixture.rows(UserDataRows.MACHINE_TIMER));
    }

    @Test
    void shouldDropAFailedTimerAndSkipOneThatAnEarlierTimerCancelled() {
        activate();
        submit(transaction ->
                List.of("a", "b", "c").forEach(id -> transaction.schedule(Bytes.utf8(id), Instant.EPOCH)));
        timer = (id, transaction) -> {
            transaction.append("fired", id);
            transaction.cancel(Bytes.utf8("c"));
            if (id.equals(A)) {
                throw new Rejection("a fails");
            }
        };

        assertEquals(List.of("b"), firedBy(1000));
        assertEquals(Long.MAX_VALUE, fixture.store.nextDueMillis());
    }

    @Test
    void shouldSpreadABacklogOverEntriesWithoutLosingATimer() {
        activate();
        submit(transaction ->
                IntStream.range(0, 1000).forEach(id -> transaction.schedule(Bytes.utf8("t" + id), Instant.EPOCH)));
        assertEquals(578, firedBy(1000).size(), "the timers that fit into the share of one entry");

        fixture.apply(new PublishEntryLimit(Fixture.ORIGIN, 100_000));
        submit(transaction -> List.of(A, B).forEach(id -> transaction.schedule(id, Instant.EPOCH)));
        timer = (id, transaction) -> transaction.put(id, Bytes.unsafeWrap(new byte[id.equals(A) ? 40_000 : 90_000]));

        assertEquals(1000, firedBy(1000).size());
        assertNull(stored(B));
        firedBy(1000);
        assertEquals(90_000, stored(B).length());
    }

    @Test
    void shouldAllowOnlyCallsThatDoNotGrowWithoutSpace() {
        activate();
        submit(transaction -> {
            transaction.put(A, A);
            transaction.schedule(A, Instant.ofEpochMilli(2000));
        });
        timer = (id, transaction) -> {
            transaction.put(B, Bytes.unsafeWrap(new byte[100]));
            transaction.append("fired", id);
        };
        fixture.apply(noSpace(true));
        assertInstanceOf(Outcome.MachineResult.class, submit(transaction -> transaction.put(A, B)));
        assertEquals(new Outcome.Rejected(1, Reason.NO_SPACE), submit(transaction -> transaction.put(B, B)));
        assertEquals(List.of(), firedBy(5000));
        assertEquals(Long.MAX_VALUE, fixture.store.nextDueMillis());

        fixture.apply(noSpace(false));
        assertEquals(List.of("a"), firedBy(5000));
    }

    @Test
    void shouldFireATimerThatFreesSpaceWhileAnotherWaitsForIt() {
        activate();
        submit(transaction -> {
            transaction.put(B, B);
            transaction.schedule(A, Instant.ofEpochMilli(2000));
            transaction.schedule(B, Instant.ofEpochMilli(3000));
        });
        timer = (id, transaction) -> {
            if (id.equals(A)) {
                transaction.put(A, Bytes.unsafeWrap(new byte[1000]));
            } else {
                transaction.delete(B);
            }
        };
        fixture.apply(noSpace(true));

        firedBy(5000);
        assertNull(stored(A));
        assertNull(stored(B));

        fixture.apply(noSpace(false));
        firedBy(5000);
        assertEquals(1000, stored(A).length());
    }

    @Test
    void shouldRecordADroppedTimerWithItsLine() {
        activate();
        submit(transaction -> transaction.schedule(A, Instant.EPOCH));
        timer = (id, transaction) -> {
            throw new MachineFailure(
                    "no",
                    new StackTraceElement("java.util.Map", "get", "Map.java", 1),
                    new StackTraceElement("Shop", "onTimer", "Shop.java", 17));
        };

        firedBy(2000);

        try (View view = fixture.store.view()) {
            assertEquals(
                    new MachineRows.FailedTimers(1, A, 2000, "no, at Shop.onTimer(Shop.java:17)"),
                    view.machine().dropped());
        }
    }

    @Test
    void shouldFailACommandThatReadsTooMuchEvenIfItCatchesTheException() {
        activate();
        submit(transaction -> transaction.put(A, Bytes.unsafeWrap(new byte[1 << 20])));

        Outcome outcome = submit(transaction -> {
            transaction.put(B, B);
            assertThrows(
                    MachineFailure.class,
                    () -> IntStream.range(0, 5)
                            .forEach(again -> transaction.scan(KeyRange.all(), (key, value) -> true)));
        });

        assertInstanceOf(MachineFailure.class, ((Outcome.Failed) outcome).cause());
        assertNull(stored(B));
    }

    @Test
    void shouldEndABatchBeforeTheFirstCommandThatDoesNotFit() {
        activate();
        fixture.apply(new PublishEntryLimit(Fixture.ORIGIN, 100_000));
        command = transaction -> transaction.put(A, Bytes.unsafeWrap(new byte[40_000]));

        var submitted = (Outcome.Submitted)
                fixture.applyOne(new SubmitAll(List.of(new Submit(A), new Submit(B), new Submit(A), new Submit(B))));

        assertEquals(
                List.of(new Outcome.MachineResult(1, A, 0), new Outcome.MachineResult(1, B, 0)), submitted.outcomes());
    }

    @Test
    void shouldDropATimerWhoseExceptionCannotBePrinted() {
        activate();
        submit(transaction -> transaction.schedule(A, Instant.EPOCH));
        timer = (id, transaction) -> {
            throw new Unprintable();
        };

        firedBy(2000);

        try (View view = fixture.store.view()) {
            assertEquals(Unprintable.class.getName(), view.machine().dropped().failure());
        }
    }

    private static final class Unprintable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String toString() {
            throw new IllegalStateException("a bug in the exception");
        }
    }

    @Test
    void shouldRememberHowEachCommandOfABatchEndedEvenIfOneResultIsLarge() {
        activate();
        fixture.apply(new OpenSession(7));
        Submit large = new Submit(Bytes.unsafeWrap(new byte[20_000]));
        Envelope batch =
                Envelope.of(new SubmitAll(List.of(large, new Submit(A)))).with(new RequestId(0, 7, 1));
        fixture.apply(batch);

        assertEquals(
                new Outcome.Submitted(1, List.of(new Outcome.AlreadyApplied(1), new Outcome.MachineResult(1, A, 0))),
                fixture.applyOne(batch));
    }

    private void failTimers(int count) {
        activate();
        submit(transaction -> IntStream.range(0, count)
                .forEach(i -> transaction.schedule(Bytes.utf8("t" + i), Instant.ofEpochMilli(2000 + i))));
        BiConsumer<Bytes, Transaction> working = timer;
        timer = (id, transaction) -> {
            throw new IllegalStateException("a bug");
        };
        assertEquals(List.of(), firedWhenIdle());
        assertEquals(count, fixture.store.usage().failedTimers());
        timer = working;
    }

    private List<String> firedWhenIdle() {
        List<String> fired = firedBy(100_000);
        while (fixture.store.nextDueMillis() <= fixture.timeMillis) {
            fired = firedBy(100_000);
        }
        return fired;
    }

    @Test
    void shouldKeepFailedTimersAndRunThemOnceInOrderOnRequest() {
        failTimers(1500);
        assertEquals(List.of(), firedWhenIdle());

        fixture.apply(new ResolveFailedTimers(false));

        assertEquals(IntStream.range(0, 1500).mapToObj(i -> "t" + i).toList(), firedWhenIdle());
        assertEquals(
                0, fixture.store.usage().failedTimers() + fixture.store.usage().timers());
    }

    @Test
    void shouldTryATimerThatFailsAgainOnlyOnceForEachRetry() {
        failTimers(300);
        List<Bytes> tried = new ArrayList<>();
        timer = (id, transaction) -> {
            tried.add(id);
            throw new IllegalStateException("still a bug");
        };
        fixture.apply(new ResolveFailedTimers(false));
        firedWhenIdle();
        assertEquals(300, tried.size());
        assertEquals(300, fixture.store.usage().failedTimers());
    }

    @Test
    void shouldForgetAFailedTimerThatIsCancelledOrScheduledAgain() {
        failTimers(3);
        submit(transaction -> {
            transaction.cancel(Bytes.utf8("t0"));
            transaction.schedule(Bytes.utf8("t1"), Instant.ofEpochMilli(200_000));
        });
        fixture.apply(new ResolveFailedTimers(false));
        assertEquals(List.of("t2"), firedWhenIdle());
    }

    @Test
    void shouldDiscardFailedTimersOnRequest() {
        failTimers(300);
        fixture.apply(new ResolveFailedTimers(true));
        assertEquals(List.of(), firedWhenIdle());
        assertEquals(0, fixture.store.usage().failedTimers());
    }

    @Test
    void shouldRetryOnlyTheTimersThatFailAfterADiscard() {
        failTimers(900);
        BiConsumer<Bytes, Transaction> working = timer;
        timer = (id, transaction) -> {
            throw new IllegalStateException("still a bug");
        };
        fixture.apply(new ResolveFailedTimers(true));
        submit(transaction -> transaction.schedule(Bytes.utf8("later"), Instant.ofEpochMilli(3000)));
        fixture.apply(new ResolveFailedTimers(false));
        firedWhenIdle();
        assertEquals(1, fixture.store.usage().failedTimers());

        timer = working;
        fixture.apply(new ResolveFailedTimers(false));
        assertEquals(List.of("later"), firedWhenIdle());
    }

    @Test
    void shouldReportTheSequenceNumberOfTheLastRecordThatACommandAppended() {
        activate();
        Outcome outcome = submit(transaction -> {
            transaction.append("a", A);
            transaction.append("b", B);
        });
        assertEquals(new Outcome.MachineResult(1, A, fixture.read("b", 1).get(0).sequence()), outcome);
    }

    @Test
    void shouldRejectARequestIdThatWasUsedForAnotherKindOfWrite() {
        activate();
        fixture.apply(
                Envelope.of(new OpenSession(7)),
                Envelope.of(Fixture.append("a", 0, "r")).with(new RequestId(0, 7, 1)));
        for (Command other : List.of(new Submit(A), Fixture.put("k", "v"), new Trim("a", 2))) {
            assertEquals(
                    "the request id was already used for another kind of write",
                    Fixture.rejection(fixture.applyOne(Envelope.of(other).with(new RequestId(0, 7, 1)))));
        }
    }

    @Test
    void shouldScanBackwardThroughAllLayersOfChanges() {
        activate();
        Random random = new Random(1);
        NavigableMap<Bytes, Bytes> model = new TreeMap<>();
        Supplier<Bytes> anyKey = () -> Bytes.copyOf((byte) (250 + random.nextInt(8)), (byte) random.nextInt(4));
        command = transaction -> {
            for (int i = 0; i < 5; i++) {
                Bytes key = anyKey.get();
                if (random.nextInt(3) == 0) {
                    model.remove(key);
                    transaction.delete(key);
                } else {
                    model.put(key, Bytes.utf8("" + random.nextInt()));
                    transaction.put(key, model.get(key));
                }
            }
            KeyRange range = new KeyRange(anyKey.get(), random.nextInt(4) == 0 ? null : anyKey.get());
            int limit = 1 + random.nextInt(30);
            List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
            transaction.scanBackward(range, (key, value) -> found.add(Map.entry(key, value)) && found.size() < limit);
            assertEquals(
                    model.descendingMap().entrySet().stream()
                            .filter(entry -> range.contains(entry.getKey()))
                            .limit(limit)
                            .toList(),
                    found);
        };
        for (int entry = 0; entry < 200; entry++) {
            fixture.apply(new Submit(A), new Submit(A), new Submit(A))
                    .forEach(outcome -> assertEquals(new Outcome.MachineResult(1, A, 0), outcome));
        }
    }

    @Test
    void shouldReportOnlyTheCallsThatTookEffectOrThrew() {
        StateMachine counting = (body, transaction) -> {
            transaction.count(body.text(), 2);
            transaction.put(body, body);
            if (body.equals(B)) {
                throw new Rejection("no");
            }
            return body;
        };
        List<CallReport> reports = new ArrayList<>();
        fixture.store.drive(new MachineDriver() {
            @Override
            public StateMachine resolve(Versions versions, MachineCode code, Supplier<Bytes> jar) {
                return counting;
            }

            @Override
            public <T> EntryAttempt<T> execute(long index, Supplier<EntryAttempt<T>> attempts) {
                EntryAttempt<T> attempt = MachineDriver.super.execute(index, attempts);
                reports.addAll(attempt.reports());
                return attempt;
            }
        });
        activate();
        Submit undone = new Submit(Bytes.utf8("undone"));

        fixture.apply(
                new SubmitAll(List.of(new Submit(A), new Submit(B))),
                new Txn(List.of(), List.of(undone, new Submit(B)), List.of()),
                noSpace(true),
                undone);

        assertEquals(
                List.of("{a=2} false", "{} true", "{} true"),
                reports.stream()
                        .map(report -> report.counts() + " " + (report.thrown() != null))
                        .toList());
    }
}
