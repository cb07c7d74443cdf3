package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.Append;
import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Cursor;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Job;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.common.CloseStack;
import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WorkQueueIT {
    private static final ConsumerOptions QUICK =
            ConsumerOptions.DEFAULTS.concurrency(4).maxBackoff(Duration.ofMillis(50));

    private CairnCluster cluster;
    private CairnClient client;
    private final AtomicLong takes = new AtomicLong();

    @BeforeAll
    void start() {
        cluster = CairnCluster.start(3);
        client = CairnClient.builder(cluster.endpoints())
                .requestTimeout(Duration.ofSeconds(30))
                .observer((method, outcome, took) -> takes.addAndGet(method.endsWith("TakeJobs") ? 1 : 0))
                .build();
    }

    @AfterAll
    void close() {
        CloseStack.inOrder(client, cluster);
    }

    private List<String> results(String log, int count) {
        Await.until(count + " results", () -> client.log(log).info().next() > count);
        return client.log(log).typed(Codec.STRING).read(Start.OLDEST).toList();
    }

    private static List<Op> copy(Job job) {
        return List.of(Op.append(job.record().log() + "-done", job.record().value()));
    }

    private static void awaitEmpty(Log log) {
        Await.until("the queue is empty", () -> log.cursors().stream().anyMatch(queue -> queue.lag() == 0));
    }

    @Test
    void shouldCommitEachJobOnceThroughRetriesDelaysAndAFailover() throws InterruptedException {
        Log log = client.log("all");
        IntStream.range(0, 300)
                .mapToObj(i -> {
                    Append append = Append.of(NewRecord.of("" + i));
                    return log.async().append(i % 10 == 0 ? append.delay(Duration.ofMillis(500)) : append);
                })
                .toList()
                .forEach(CompletableFuture::join);
        Job.Handler handler = job -> {
            long number = job.value(Codec.LONG);
            if (number % 10 == 1 && job.attempt() <= 2) {
                throw number < 100 ? new IOException("not yet") : job.retryAfter(Duration.ofMillis(100));
            }
            return number % 10 == 2 ? List.of(Op.txn(Txn.when().then(copy(job).get(0)))) : copy(job);
        };
        try (CursorConsumer one = log.work("q", QUICK, handler);
                CursorConsumer two = log.work("q", QUICK, handler)) {
            results("all-done", 20);
            String leader = cluster.leader();
            cluster.kill(leader);
            cluster.start(leader);
            results("all-done", 300);
            awaitEmpty(log);
            assertFalse(one.stopped().isDone() || two.stopped().isDone());
        }
        assertEquals(
                IntStream.range(0, 300).boxed().toList(),
                results("all-done", 300).stream().map(Integer::valueOf).sorted().toList());
    }

    @Test
    void shouldInterruptAJobAtItsDeadlineAndSurviveAnAllocationThatIsTooLarge() {
        Log log = client.log("stuck");
        List.of("hangs", "allocates", "quick").forEach(log::append);
        try (CursorConsumer worker = log.work("q", QUICK.concurrency(1), job -> {
            if (job.attempt() == 1 && job.record().position() == 1) {
                job.extend(Duration.ofMillis(100));
                new CountDownLatch(1).await();
            } else if (job.attempt() == 1 && job.record().position() == 2) {
                return List.of(Op.append("never", "" + new long[Integer.MAX_VALUE].length));
            }
            // An interrupt that outlives the call must not reach the commit.
            Thread.currentThread().interrupt();
            return List.of(Op.put("stuck", "a key"), copy(job).get(0));
        })) {
            assertEquals(Set.of("hangs", "allocates", "quick"), Set.copyOf(results("stuck-done", 3)));
            Await.until("no problem is left", () -> worker.problems().isEmpty());
        }
        assertEquals(3, results("stuck-done", 3).size());
    }

    @Test
    void shouldTakeNothingWhileIdleAndWakeForADelayedRecord() {
        Log log = client.log("idle");
        try (CursorConsumer worker = log.work("q", QUICK, WorkQueueIT::copy)) {
            awaitEmpty(log);
            long before = takes.get();
            Instant called = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            long id = log.appendLater(NewRecord.of("cancelled"), Duration.ofHours(1));
            log.appendLater(NewRecord.of("later"), Duration.ofSeconds(2));
            assertEquals(id, log.delayed().findFirst().orElseThrow().id());
            assertEquals(List.of(true, false), List.of(log.cancel(id), log.cancel(id)));
            assertEquals(List.of("later"), results("idle-done", 1));
            assertFalse(log.last().orElseThrow().time().isBefore(called.plusSeconds(2)));
            assertTrue(takes.get() - before <= 2, takes.get() - before + " takes");
            log.deleteCursor("q");
            Await.until("the deletion stops the worker", () -> worker.stopped().isCompletedExceptionally());
        }
    }

    @Test
    void shouldWakeFewOfManyIdleWorkersForAJob() {
        Log log = client.log("herd");
        List<CursorConsumer> workers = Stream.generate(() -> log.work("q", QUICK, WorkQueueIT::copy))
                .limit(40)
                .toList();

        Await.until("all wait", () -> workers.stream().allMatch(CursorConsumer::isActive));
        log.append("first");
        results("herd-done", 1);
        long before = takes.get();
        for (int job = 2; job <= 11; job++) {
            log.append("job");
            results("herd-done", job);
        }

        // Some workers may still have been starting.
        assertTrue(takes.get() - before < workers.size() + 10 * 10, takes.get() - before + " takes");
        workers.forEach(CursorConsumer::stop);
        workers.forEach(CursorConsumer::close);
    }

    @Test
    void shouldGiveUpOnFailingAndRejectedJobsAndReportTheOthers() {
        Log log = client.log("dead");
        List.of("throws", "rejected", "good", "waits").forEach(log::append);
        try (CursorConsumer worker = log.work("mortal", QUICK.maxAttempts(2), job -> switch (job.value(Codec.STRING)) {
            case "throws" -> throw new IOException("never");
            case "rejected" -> List.of(Op.append("", "invalid"));
            case "waits" -> throw job.retryAfter(Duration.ofHours(1));
            default -> copy(job);
        })) {
            assertEquals(Set.of("throws", "rejected"), Set.copyOf(results("dead-letter/mortal", 2)));
            Await.until(
                    "one job waits",
                    () -> worker.isActive() && log.cursors().get(0).queue().equals(Optional.of(new Cursor.Jobs(0, 1))));
        }
        Cursor.Info queue = log.cursors().get(0);
        assertEquals(List.of(1L, 2L), List.of(queue.lag(), queue.deadLetters()));
        assertEquals(log.last().map(LogRecord::time), queue.oldest());
        assertThrows(
                CompletionException.class,
                () -> log.consume("mortal", record -> List.of()).stopped().join());
    }
}
