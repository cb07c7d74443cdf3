package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.log.AppendRequest;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The queue runs against a model of a cursor, with threads and timers that the test controls. */
class CommitQueueTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final CommitQueue queue = new CommitQueue(this::apply, tasks::add, timers::add);
    private final Map<String, List<String>> logs = new HashMap<>();
    private final List<Commit> sent = new ArrayList<>();
    private long stored;
    private int operationsMax = Commit.LOGS_MAX;
    private Supplier<Applied> outage = () -> null;

    @BeforeEach
    void acquire() {
        queue.halt();
        queue.resume(stored, () -> {});
    }

    private void apply(Commit commit) {
        sent.add(commit);
        assertTrue(commit.through() > stored);
        List<AppendRequest> appends = commit.operations().stream()
                .map(op -> op.wire().getRequestAppend())
                .toList();
        Applied lost = outage.get();
        if (lost == Applied.NO) {
            throw new CairnException(Kind.TIMEOUT, Applied.UNKNOWN, "the request was lost", null);
        }
        if (appends.size() > operationsMax
                || appends.stream().anyMatch(append -> append.getLog().equals("rejects"))) {
            throw new CairnException(Kind.REJECTED, Applied.NO, "rejected", null);
        }
        if (appends.stream().anyMatch(append -> append.getLog().equals("forbidden"))) {
            throw new CairnException(Kind.PERMISSION_DENIED, Applied.NO, "denied", null);
        }
        stored = commit.through();
        appends.forEach(append -> append.getRecordsList()
                .forEach(value -> logs.computeIfAbsent(append.getLog(), log -> new ArrayList<>())
                        .add(value.toStringUtf8())));
        if (lost == Applied.YES) {
            throw new CairnException(Kind.TIMEOUT, Applied.UNKNOWN, "the response was lost", null);
        }
    }

    private static void runAll(Queue<Runnable> pending) {
        while (!pending.isEmpty()) {
            pending.remove().run();
        }
    }

    private void gather(long sequence, Op... appends) {
        if (!queue.gather(sequence, 1, List.of(appends))) {
            queue.awaitRoom();
        }
    }

    @Test
    void shouldCommitRecordsWithoutOperationsOnlyWhenTheIntervalEnds() {
        LongStream.rangeClosed(1, 100_000).forEach(this::gather);
        runAll(tasks);
        assertEquals(List.of(), sent);

        runAll(timers);
        runAll(tasks);
        assertEquals(List.of(1, 100_000L), List.of(sent.size(), stored));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 3", "256, 2, 6", "256, 10000, 79", "100000, 1, 2000"})
    void shouldFillButBoundItsCommitsAndItsBacklog(int size, int logCount, int commits) {
        Bytes value = Bytes.unsafeWrap(new byte[size]);
        CommitQueue counting = new CommitQueue(sent::add, tasks::add, timers::add);
        counting.resume(0, () -> {});
        for (int sequence = 1; sequence <= 10_000; sequence++) {
            if (!counting.gather(sequence, 1, List.of(Op.append("out" + sequence % logCount, value)))) {
                counting.awaitRoom();
            }
            assertTrue(sequence - counting.after() <= 2L * Math.min(CommitQueue.STEPS_MAX, Commit.BYTES_MAX / size));
        }
        counting.flush();

        assertEquals(commits, sent.size());
        for (Commit commit : sent) {
            assertTrue(commit.operations().size() <= Math.min(logCount, Commit.LOGS_MAX));
            assertTrue(commit.operations().stream()
                            .mapToLong(op -> op.wire().getSerializedSize())
                            .sum()
                    <= Commit.BYTES_MAX);
        }
    }

    @Test
    void shouldGatherOnlyUnconditionalAppends() {
        Op append = Op.append("out", "a");
        assertTrue(Commit.canGather(List.of(append, append)));
        for (Op other : List.of(
                Op.put("k", "v"),
                Op.appendAt("out", 1, List.of(Bytes.EMPTY)),
                Op.submit("c"),
                Op.trim("out", 1),
                Op.txn(Txn.when().then(append)))) {
            assertFalse(Commit.canGather(List.of(append, other)));
        }
    }

    @Test
    void shouldFindARejectedRecordWithFewCommits() {
        LongStream.rangeClosed(1, 1000)
                .forEach(sequence -> gather(sequence, Op.append(sequence == 700 ? "rejects" : "out", "")));

        assertEquals(
                700,
                assertThrows(CommitQueue.Rejected.class, queue::flush).step().through());
        assertEquals(List.of(699L, 699), List.of(stored, logs.get("out").size()));
        assertTrue(sent.size() <= 21, sent.size() + " commits");
        assertThrows(CommitQueue.Rejected.class, () -> gather(1001));
    }

    @Test
    void shouldCommitTheRecordsBeforeAMissingPermissionAndKeepTheOthers() {
        LongStream.rangeClosed(1, 10)
                .forEach(sequence -> gather(sequence, Op.append(sequence == 7 ? "forbidden" : "out", "")));

        assertEquals(
                Kind.PERMISSION_DENIED,
                assertThrows(CairnException.class, queue::flush).kind());
        assertEquals(6, stored);
        assertEquals(
                Kind.PERMISSION_DENIED,
                assertThrows(CairnException.class, this::acquire).kind());
    }

    @Test
    void shouldVoidAHandlerCallThatCouldNotSeeEarlierOperations() {
        gather(1, Op.append("rejects", ""));
        queue.handlerBegins();

        assertThrows(CairnException.class, queue::beforeCall);
        assertThrows(CairnException.class, queue::beforeCall);
        queue.handlerEnded();
        assertThrows(CommitQueue.Rejected.class, queue::checkHandler);
    }

    @Test
    void shouldDropItsRecordsIfTheCursorWasMovedElsewhere() {
        gather(7, Op.append("out", ""));
        stored = 3;
        acquire();

        assertEquals(List.of(), sent);
    }

    @Test
    void shouldCommitEachRecordOnceThroughRejectionsAndLostMessages() {
        for (int seed = 0; seed < 200; seed++) {
            new CommitQueueTest().simulate(seed);
        }
    }

    private void simulate(int seed) {
        Random random = new Random(seed);
        acquire();
        operationsMax = 2 + random.nextInt(8);
        outage = () -> random.nextInt(8) > 0 ? null : random.nextBoolean() ? Applied.YES : Applied.NO;
        Set<Long> rejected = new HashSet<>();
        for (boolean done = false; !done; ) {
            try {
                acquire();
                for (long sequence = stored + 1; sequence <= 500; sequence++) {
                    handle(sequence, rejected, random);
                }
                queue.flush();
                done = true;
            } catch (CommitQueue.Rejected e) {
                assertTrue(rejected.add(e.step().through()) && e.step().through() % 37 == 0, "seed " + seed);
            } catch (CairnException e) {
                assertEquals(Kind.TIMEOUT, e.kind());
            }
        }
        assertEquals(500, stored);
        assertEquals(
                LongStream.rangeClosed(1, 500)
                        .filter(sequence -> sequence % 3 > 0)
                        .boxed()
                        .collect(Collectors.groupingBy(
                                sequence -> "out" + sequence % 7,
                                Collectors.mapping(String::valueOf, Collectors.toList()))),
                logs,
                "seed " + seed);
    }

    private void handle(long sequence, Set<Long> rejected, Random random) {
        List<Op> operations = new ArrayList<>();
        if (sequence % 3 > 0) {
            operations.add(Op.append("out" + sequence % 7, "" + sequence));
        }
        boolean rejects = sequence % 37 == 0 && !rejected.contains(sequence);
        if (rejects) {
            operations.add(Op.append("rejects", ""));
        }
        switch (random.nextInt(40)) {
            case 0 -> runAll(tasks);
            case 1 -> runAll(timers);
            case 2 -> queue.commitSoon();
            default -> {}
        }
        if (random.nextInt(40) > 0) {
            gather(sequence, operations.toArray(Op[]::new));
            return;
        }
        assertEquals(rejects, queue.commit(sequence, 1, operations, false).isPresent());
        if (rejects) {
            rejected.add(sequence);
            handle(sequence, rejected, random);
        }
    }
}
