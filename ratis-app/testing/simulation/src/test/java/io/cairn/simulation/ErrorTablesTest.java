package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.CursorState;
import io.cairn.client.CairnException;
import io.cairn.client.NonRetryableException;
import io.cairn.client.internal.engine.Failure;
import io.cairn.common.NewRecord;
import io.cairn.json.RecordCodec;
import io.cairn.store.View;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.ClaimCursor;
import io.cairn.store.logs.DeleteCursor;
import io.cairn.store.logs.Redact;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.Retention;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs each row of the guides' tables of errors against a consumer and a worker. */
class ErrorTablesTest {
    private static final Path GUIDES = Path.of("../../../docs/guides");

    /** The scenarios, by the beginning of their row. */
    private static final Map<String, Consumer<Trial>> ROWS = Map.ofEntries(
            Map.entry("The handler throws, or", ErrorTablesTest::retried),
            Map.entry("The handler throws a `NonRetryable", ErrorTablesTest::hopeless),
            Map.entry("The value has a component", ErrorTablesTest::newerValue),
            Map.entry("The record has failed `maxAttempts`", ErrorTablesTest::exhausted),
            Map.entry("The dead letter is too large", ErrorTablesTest::deadLetterRejected),
            Map.entry("The cluster rejects a gathered", ErrorTablesTest::gatheredRejected),
            Map.entry("A batch fails", ErrorTablesTest::batchFails),
            Map.entry("The handler exceeds", ErrorTablesTest::overdue),
            Map.entry("The handler ignores", ErrorTablesTest::hung),
            Map.entry("There is no leader", ErrorTablesTest::outages),
            Map.entry("The handler's own call", ErrorTablesTest::handlerOutage),
            Map.entry("The record is [redacted]", ErrorTablesTest::redacted),
            Map.entry("Records were removed", ErrorTablesTest::removed),
            Map.entry("The cursor is reset", ErrorTablesTest::resetAndRestored),
            Map.entry("The cursor is deleted", ErrorTablesTest::deleted),
            Map.entry("The handler throws `job.retryAfter", ErrorTablesTest::retriedLater),
            Map.entry("Retries and new jobs", ErrorTablesTest::fair),
            Map.entry("The worker dies", ErrorTablesTest::dies),
            Map.entry("A job kills its worker", ErrorTablesTest::killer),
            Map.entry("The worker is closed", ErrorTablesTest::closed),
            Map.entry("The peers' clocks", ErrorTablesTest::clockSetBack));

    record Booked(long amount) {}

    @TempDir
    Path directory;

    private static Stream<String> situations(String guide) throws IOException {
        return Files.readAllLines(GUIDES.resolve(guide)).stream()
                .dropWhile(line -> !line.startsWith("| Situation |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.substring(2, line.indexOf(" | ")));
    }

    @TestFactory
    Stream<DynamicTest> shouldKeepEachRow() throws IOException {
        List<String> rows =
                Stream.concat(situations("cursors.md"), situations("queues.md")).toList();
        assertEquals(ROWS.size(), rows.size());
        return rows.stream()
                .flatMap(row -> Stream.of(Instance.Kind.values())
                        .map(kind -> DynamicTest.dynamicTest(kind + ": " + row, () -> {
                            String key = ROWS.keySet().stream()
                                    .filter(row::startsWith)
                                    .findFirst()
                                    .orElseThrow();
                            try (Trial trial = new Trial(kind, Files.createTempDirectory(directory, "trial"))) {
                                ROWS.get(key).accept(trial);
                            } catch (AssertionError | RuntimeException e) {
                                throw new AssertionError(kind + ": " + row + ": " + e, e);
                            }
                        })));
    }

    private static RequestOp atWrongPosition() {
        RequestOp.Builder append = Instance.append("out", "never").toBuilder();
        append.getRequestAppendBuilder().setExpected(999);
        return append.build();
    }

    private static void retried(Trial trial) {
        trial.append("bad", "good");
        trial.fail("bad", new OutOfMemoryError("too large"));
        Instance instance = trial.start();
        trial.run(3);
        assertEquals(List.of("bad#1", "bad#2", "bad#3", "bad#4", "bad#5"), trial.calls("bad"));
        assertEquals(List.of(), instance.engine.problems());
        trial.on("bad", (_, _, _) -> Instance.Plan.now(() -> List.of(atWrongPosition())));
        trial.run(60);
        assertEquals(18, trial.calls("bad").size());
        assertEquals(trial.either(List.of(), List.of("good")), trial.out());
        Trial.assertProblem(instance, "wrong position");
        assertEquals(CursorState.BLOCKED, trial.summary().getState());
        trial.heal("bad");
        trial.run(6);
        trial.assertDone(instance, "bad", "good");
    }

    private static void decode(Trial trial, String value) {
        trial.on(
                value,
                (_, records, _) -> Instance.Plan.now(() -> {
                    NonRetryableException.decode(records.getFirst(), RecordCodec.of(Booked.class));
                    return Trial.copy(records);
                }));
    }

    private static void hopeless(Trial trial) {
        String cutOff = "{\"amount\":1,\"channel\":\"app";
        trial.append("bad", cutOff, "good");
        trial.fail("bad", new IOException(new NonRetryableException("invalid")));
        decode(trial, cutOff);
        Instance instance = trial.start();
        trial.run(1);
        assertEquals(List.of("bad#1", cutOff + "#1", "good#1"), trial.calls);
        assertEquals(List.of("bad", cutOff), trial.deadLetters());
        trial.assertDone(instance, "good");
    }

    private static void newerValue(Trial trial) {
        String newer = "{\"amount\":1,\"channel\":\"app\"}";
        trial.append(newer);
        decode(trial, newer);
        Instance instance = trial.start();
        trial.run(0.05);
        Trial.assertProblem(instance, "Booked has no component channel");
        trial.run(60);
        assertEquals(List.of(), trial.deadLetters());
        trial.heal(newer);
        trial.run(6);
        trial.assertDone(instance, newer);
    }

    private static void exhausted(Trial trial) {
        trial.options.maxAttempts = 3;
        trial.append("bad", "good");
        trial.fail("bad", new IOException("never"));
        Instance first = trial.start();
        trial.run(0.05);
        first.engine.stop();
        Instance second = trial.start();
        trial.run(5);
        assertEquals(List.of("bad#1", "bad#2", "bad#3"), trial.calls("bad"));
        assertEquals(List.of("bad"), trial.deadLetters());
        assertEquals(1, trial.summary().getDeadLetters());
        trial.assertDone(second, "good");
    }

    private static void deadLetterRejected(Trial trial) {
        trial.peer.secure("in/", "c", "out");
        trial.peer.apply(new Retain("dead-letter/c", new Retention(0, 10, 0)));
        trial.append("bad");
        trial.fail("bad", new NonRetryableException("invalid"));
        Instance instance = trial.start();
        trial.run(30);
        Trial.assertProblem(instance, "permission denied");
        trial.peer.grant("dead-letter/");
        trial.append("good");
        trial.run(30);
        Trial.assertProblem(instance, "larger than the 10 bytes");
        assertEquals(trial.either(List.of(), List.of("good")), trial.out());
        trial.peer.apply(new Retain("dead-letter/c", Retention.NONE));
        trial.run(6);
        assertEquals(List.of("bad#1"), trial.calls("bad"));
        assertEquals(List.of("bad"), trial.deadLetters());
        trial.assertDone(instance, "good");
    }

    private static void gatheredRejected(Trial trial) {
        trial.options.concurrency = 8;
        trial.options.maxAttempts = 1;
        trial.append("a", "b", "c", "bad", "d", "e");
        trial.on(
                "bad",
                (_, _, _) -> Instance.Plan.now(
                        () -> List.of(Instance.append("out", "never"), Instance.append("", "invalid"))));
        Instance instance = trial.start();
        trial.run(5);
        assertEquals(List.of("bad"), trial.deadLetters());
        assertEquals(List.of("a#1"), trial.calls("a"));
        assertEquals(trial.either(List.of("d#1", "d#1"), List.of("d#1")), trial.calls("d"));
        trial.assertDone(instance, "a", "b", "c", "d", "e");
    }

    private static void batchFails(Trial trial) {
        trial.options.batchSize = 3;
        trial.options.maxAttempts = 1;
        trial.append("a", "bad", "b", "c", "d");
        trial.fail("bad", new IOException("never"));
        Instance instance = trial.start();
        trial.run(5);
        assertEquals(
                trial.either(
                        List.of("a+bad+b#1", "a#1", "bad#1", "b#1", "c+d#1"),
                        List.of("a#1", "bad#1", "b#1", "c#1", "d#1")),
                trial.calls);
        trial.assertDone(instance, "a", "b", "c", "d");
    }

    private static void overdue(Trial trial) {
        trial.options.handlerTimeout = Duration.ofSeconds(10);
        trial.options.maxAttempts = 5;
        trial.append("slow", "stuck", "good");
        trial.slow("slow", Duration.ofSeconds(35), true);
        trial.slow("stuck", Trial.FOREVER, true);
        Instance instance = trial.start();
        trial.run(10.3);
        Trial.assertProblem(instance, "record 1 of in/1 for more than 10s");
        assertEquals(1, trial.summary().getFailures());
        trial.run(10 + 20 + 35 + 10 + 20 + 40 + 80 + 80);
        assertEquals(List.of("slow#1", "slow#2", "slow#3"), trial.calls("slow"));
        assertEquals(List.of("stuck"), trial.deadLetters());
        trial.assertDone(instance, "slow", "good");
    }

    private static void hung(Trial trial) {
        trial.options.handlerTimeout = Duration.ofSeconds(10);
        trial.options.concurrency = 2;
        trial.append("late");
        trial.slow("late", Duration.ofSeconds(90), false);
        Instance first = trial.start();
        trial.run(89);
        Trial.assertProblem(first, "ignores its interrupt");
        assertEquals(CursorState.BLOCKED, trial.summary().getState());
        trial.run(2);
        assertEquals(List.of("late#1"), trial.calls);
        trial.assertDone(first, "late");

        trial.append("taken");
        trial.slow("taken", Duration.ofSeconds(60), false);
        trial.run(1);
        trial.heal("taken");
        Instance second = trial.start();
        trial.run(14);
        assertEquals(List.of("taken#1", "taken#2"), trial.calls("taken"));
        assertEquals(List.of("late", "taken"), trial.out());
        trial.run(60);
        trial.assertDone(first, "late", "taken");
        trial.assertDone(second, "late", "taken");
    }

    /** Each outage lasts longer than the job's deadline and than the lease, while a standby waits. */
    private static void outages(Trial trial) {
        trial.options.maxAttempts = 1;
        trial.options.handlerTimeout = Duration.ofSeconds(20);
        trial.peer.secure("in/", "c");
        trial.append("a", "b", "c", "d");
        Instance instance = trial.start();
        trial.run(1);
        Trial.assertProblem(instance, "lacks a permission");
        List<String> calls = List.copyOf(trial.calls);
        trial.run(120);
        assertEquals(calls, trial.calls);
        assertEquals(CursorState.BLOCKED, trial.summary().getState());
        trial.peer.grant("out");
        trial.run(6);
        trial.assertDone(instance, "a", "b", "c", "d");

        trial.append("e");
        trial.slow("e", Duration.ofSeconds(1), true);
        trial.run(0.5);
        trial.peer.isDown = true;
        trial.run(120);
        Trial.assertProblem(instance, "NO_LEADER");
        trial.peer.isDown = false;
        trial.run(10);
        assertEquals(List.of("a#1", "b#1", "c#1", "d#1", "e#1"), trial.calls);
        trial.assertDone(instance, "a", "b", "c", "d", "e");
    }

    private static void handlerOutage(Trial trial) {
        trial.options.maxAttempts = 1;
        trial.options.concurrency = 4;
        String[] values = IntStream.range(0, 200).mapToObj(String::valueOf).toArray(String[]::new);
        trial.append(values);
        Throwable full = new IOException(
                new CairnException(CairnException.Kind.NO_SPACE, CairnException.Applied.NO, "the quota is full", null));
        Stream.of(values).forEach(value -> trial.fail(value, full));
        Instance instance = trial.start();
        trial.run(60);
        Trial.assertProblem(instance, "the quota is full");
        assertTrue(trial.calls.size() <= 4 * 20, trial.calls.size() + " calls");
        Stream.of(values).forEach(trial::heal);
        trial.run(11);
        trial.assertDone(instance, values);
    }

    private static void redacted(Trial trial) {
        trial.append("retried", "running", "waiting", "good");
        trial.fail("retried", new IOException("down"));
        trial.slow("running", Duration.ofSeconds(20), true);
        Instance instance = trial.start();
        trial.run(1);
        trial.peer.apply(new Redact("in/1", 1, 0));
        int calls = trial.calls("retried").size();
        trial.run(6);
        assertEquals(List.of("running#1"), trial.calls("running"));
        trial.peer.apply(new Redact("in/1", 2, 0));
        trial.run(20);
        assertEquals(calls, trial.calls("retried").size());
        trial.assertDone(instance, "waiting", "good");

        trial.appendTo("in/1", NewRecord.of("slow"), NewRecord.of("buffered"), NewRecord.of("last"));
        trial.slow("slow", Duration.ofMillis(300), true);
        trial.run(0.1);
        trial.peer.apply(new Redact("in/1", 6, 0));
        trial.run(1);
        assertEquals(List.of("slow#1", "last#1"), trial.calls.subList(trial.calls.size() - 2, trial.calls.size()));
        trial.assertDone(instance, "waiting", "good", "slow", "last");
    }

    private static void removed(Trial trial) {
        trial.options.cursor = trial.options.cursor.toBuilder().setTag("t").build();
        trial.slow("running", Duration.ofSeconds(1), true);
        Instance instance = trial.start();
        trial.run(1);
        trial.appendTo("in/1", NewRecord.of("running").tag("t"), NewRecord.of("other"));
        trial.run(0.5);
        trial.append("unread");
        trial.peer.apply(new Trim("in/1", 4));
        trial.run(1);
        trial.assertDone(instance, "running");

        instance.engine.pause();
        trial.run(1);
        trial.appendTo(
                "in/1", NewRecord.of("lost").tag("t"), NewRecord.of("kept").tag("t"));
        trial.peer.apply(new Trim("in/1", 5));
        instance.engine.resume();
        trial.run(30);
        Trial.assertProblem(instance, "cairn log cursor reset --skip-removed --prefix in/ c");
        assertEquals(CursorState.NEEDS_RESET, trial.summary().getState());
        trial.peer.apply(new ClaimCursor.SkipRemoved(trial.cursor(), 0));
        trial.run(6);
        trial.assertDone(instance, "running", "kept");
    }

    private static void resetAndRestored(Trial trial) {
        trial.append("a");
        Instance instance = trial.start();
        trial.run(1);
        Path backup = trial.peer.backup();
        trial.append("lost");
        trial.slow("lost", Duration.ofSeconds(1), true);
        trial.run(0.5);
        trial.peer.isDown = true;
        trial.run(20);
        trial.peer.restore(backup);
        trial.peer.isDown = false;
        trial.append("new");
        trial.run(20);
        trial.assertDone(instance, "a", "new");

        trial.append("lost");
        trial.run(0.5);
        trial.heal("lost");
        trial.peer.apply(new AcquireCursor(trial.cursor(), OptionalLong.of(0)));
        trial.run(10);
        trial.assertDone(instance, "a", "new", "a", "new", "lost");
    }

    private static void deleted(Trial trial) {
        trial.append("a");
        Instance instance = trial.start();
        trial.run(1);
        trial.peer.apply(new DeleteCursor(trial.cursor()));
        trial.run(2);
        assertEquals(
                CairnException.Kind.NOT_FOUND,
                ((CairnException) instance.engine.stopped().exceptionNow()).kind());
        assertEquals(List.of("a"), trial.out());
        assertEquals(List.of(), trial.peer.read(View::leases));
    }

    private static void retriedLater(Trial trial) {
        trial.append("a");
        trial.fail("a", new Failure.RetryLater(Duration.ofMinutes(1)));
        Instance instance = trial.start();
        trial.run(59);
        trial.heal("a");
        assertEquals(List.of("a#1"), trial.calls);
        trial.run(2);
        assertEquals(List.of("a#1", "a#2"), trial.calls);
        trial.assertDone(instance, "a");
    }

    /** The shards of a consumer take turns instead. */
    private static void fair(Trial trial) {
        trial.options.shards = 8;
        for (int i = 0; i < 10; i++) {
            trial.appendTo("in/1", NewRecord.of("bad"));
        }
        trial.on(
                "bad",
                (_, _, _) -> Instance.Plan.after(Duration.ofSeconds(1), () -> {
                    throw new IOException("no answer");
                }));
        trial.slow("good", Duration.ofMillis(10), true);
        trial.on(
                "once",
                (_, records, call) -> Instance.Plan.now(
                        () -> call.attempt() == 1 ? List.of(atWrongPosition()) : Trial.copy(records)));
        trial.start();
        trial.run(120);
        trial.appendTo("in/2", Collections.nCopies(1000, NewRecord.of("good")).toArray(NewRecord[]::new));
        int before = trial.calls("bad").size();
        trial.run(20);
        assertEquals(1000, trial.out().size());
        assertTrue(
                trial.calls.subList(trial.calls.indexOf("good#1"), trial.calls.lastIndexOf("good#1")).stream()
                        .anyMatch(call -> call.startsWith("bad")),
                "retries get no turn");
        assertTrue(trial.calls("bad").size() > before);
    }

    private static void dies(Trial trial) {
        trial.append("a");
        trial.slow("a", Trial.FOREVER, true);
        Instance first = trial.start();
        trial.run(1);
        first.crash();
        trial.heal("a");
        trial.run(80);
        assertEquals(
                trial.either(CursorState.BEHIND, CursorState.NO_WORKERS),
                trial.summary().getState());
        Instance second = trial.start();
        trial.run(1);
        assertEquals(List.of("a#1", trial.either("a#1", "a#2")), trial.calls);
        trial.assertDone(second, "a");
    }

    /** A consumer counts no crash, and so passes over no record. */
    private static void killer(Trial trial) {
        for (int maxAttempts : List.of(1, 3)) {
            trial.options.maxAttempts = maxAttempts;
            trial.options.concurrency = 4;
            trial.append("a", "killer", "b", "c");
            Stream.of("a", "b", "c").forEach(value -> trial.slow(value, Duration.ofSeconds(3), true));
            trial.on("killer", (self, _, _) -> {
                trial.peer.scheduler.schedule(Duration.ofSeconds(1), self::crash);
                return Instance.Plan.after(Trial.FOREVER, List::of);
            });
            Instance instance = trial.start();
            for (int starts = 0; starts < 8; starts++) {
                trial.run(30);
                instance = instance.isAlive() ? instance : trial.start();
            }
            instance.engine.stop();
        }
        assertEquals(trial.either(List.of(), List.of("killer", "killer")), trial.deadLetters());
        assertEquals(
                trial.either(List.of("a"), List.of("a", "a", "b", "b", "c", "c")),
                trial.out().stream().sorted().toList());
    }

    private static void closed(Trial trial) {
        trial.options.maxAttempts = 1;
        for (boolean obeysInterrupts : List.of(true, false)) {
            trial.append("a");
            trial.slow("a", Trial.FOREVER, obeysInterrupts);
            Instance first = trial.start();
            trial.run(1);
            first.engine.stop();
            trial.run(29);
            assertTrue(first.isAlive());
            trial.run(5);
            assertFalse(first.isAlive());
            trial.heal("a");
            Instance second = trial.start();
            trial.run(1);
            second.engine.stop();
        }
        assertEquals(Collections.nCopies(4, "a#1"), trial.calls);
        assertEquals(List.of("a", "a"), trial.out());
    }

    private static void clockSetBack(Trial trial) {
        trial.append("a");
        trial.fail("a", new Failure.RetryLater(Duration.ofSeconds(20)));
        Instance instance = trial.start();
        trial.run(1);
        trial.peer.clockOffsetMillis -= Duration.ofHours(1).toMillis();
        trial.run(65);
        assertEquals(List.of("a#1", "a#2", "a#3", "a#4"), trial.calls);
        trial.heal("a");
        trial.run(20);
        trial.assertDone(instance, "a");
    }
}
