package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.JobSettlement;
import io.cairn.api.log.ReadRequest;
import io.cairn.client.DeadLetter;
import io.cairn.client.NonRetryableException;
import io.cairn.client.internal.Wire;
import io.cairn.common.NewRecord;
import io.cairn.server.etcd.kv.KvWire;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Versions;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The promises of consumers and workers that are not rows of the tables of errors. */
class EngineTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void shouldStoreAppendsInTheOrderOfTheHandlerWithFewCommits(Instance.Kind kind) {
        try (Trial trial = new Trial(kind, directory)) {
            trial.options.concurrency = trial.either(1, 256);
            trial.appendTo(
                    "in/1", Collections.nCopies(2000, NewRecord.of("signup")).toArray(NewRecord[]::new));
            trial.on(
                    "signup",
                    (_, records, _) -> Instance.Plan.now(() -> {
                        String position = "" + records.getFirst().position();
                        return List.of(
                                Instance.append("shop/customers", position), Instance.append("shop/orders", position));
                    }));
            Instance instance = trial.start();
            trial.run(5);
            assertEquals(
                    IntStream.rangeClosed(1, 2000)
                            .boxed()
                            .flatMap(i -> Stream.of("shop/customers" + i, "shop/orders" + i))
                            .toList(),
                    trial.records(LogSelector.prefix("shop/")).stream()
                            .map(record -> record.getLog() + record.getValue().toStringUtf8())
                            .toList());
            assertTrue(instance.link.commits < 20, instance.link.commits + " commits");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepeatNoHandlerAndNoEffectIfACommitIsInDoubt(Instance.Kind kind) {
        try (Trial trial = new Trial(kind, directory)) {
            Instance instance = trial.start();
            trial.run(1);
            for (Link.Fate fate : Link.Fate.values()) {
                trial.on(fate.name(), (self, records, _) -> {
                    Deque<Link.Fate> next = new ArrayDeque<>(List.of(fate));
                    self.link.fates = () -> next.isEmpty() ? Link.Fate.DELIVERED : next.removeFirst();
                    return Instance.Plan.now(() -> Trial.copy(records));
                });
                trial.append(fate.name());
                trial.run(20);
            }
            assertEquals(Link.Fate.values().length, trial.calls.size());
            trial.assertDone(
                    instance, Stream.of(Link.Fate.values()).map(Link.Fate::name).toArray(String[]::new));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheFirstOriginOfADeadLetterThatFailsAgain(Instance.Kind kind) {
        try (Trial trial = new Trial(kind, directory)) {
            trial.append("good", "bad");
            trial.fail("bad", new NonRetryableException("first"));
            trial.start();
            trial.run(1);
            trial.fail("bad", new NonRetryableException("second"));
            trial.options.cursor = CursorName.newBuilder()
                    .setLog("dead-letter/c")
                    .setName("again")
                    .build();
            trial.start();
            trial.run(1);
            DeadLetter letter = DeadLetter.of(Wire.record(
                    trial.records(LogSelector.log("dead-letter/again")).getFirst(), ""));
            assertEquals(Wire.record(trial.records(LogSelector.log("in/1")).getLast(), ""), letter.record());
            assertTrue(letter.error().endsWith("second"), letter.error());
        }
    }

    static Stream<Arguments> removedStarts() {
        return Stream.of(Instance.Kind.values())
                .flatMap(kind -> Stream.of(
                                ReadRequest.newBuilder().setFrom(2),
                                ReadRequest.newBuilder().setAfter(1),
                                ReadRequest.newBuilder().setSinceMs(1))
                        .map(start -> Arguments.of(kind, start.setLog("in/1").build())));
    }

    @ParameterizedTest
    @MethodSource("removedStarts")
    void shouldCreateNoCursorAtARemovedStartUnlessItSkipsRemovedRecords(Instance.Kind kind, ReadRequest start) {
        try (Trial trial = new Trial(kind, directory)) {
            trial.run(1);
            trial.append("a", "b", "c", "d");
            trial.peer.apply(new Trim("in/1", 3));
            trial.options.cursor =
                    trial.options.cursor.toBuilder().setLog("in/1").build();
            trial.options.start = start;

            Instance strict = trial.start();
            trial.run(15);
            assertTrue(strict.engine.stopped().isCompletedExceptionally(), strict.engine.problems()::toString);
            assertTrue(strict.engine.stopped().exceptionNow().getMessage().contains("choose a later start"));
            assertEquals(List.of(), trial.peer.cursors());

            trial.options.skipsRemoved = true;
            Instance skipping = trial.start();
            trial.run(5);
            trial.assertDone(skipping, "c", "d");
        }
    }

    @Test
    void shouldCompleteNoJobAsADeadLetterUnlessOneIsStored() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder()
                .getRequestSettleJobsBuilder()
                .setQueue(new Instance.Options().cursor)
                .addJobs(JobSettlement.newBuilder().setVerdict(JobSettlement.Verdict.DEAD_LETTER));
        txn.addFailure(Instance.append("dead-letter/c", "in the other branch"));
        assertThrows(StatusRuntimeException.class, () -> KvWire.txn(txn.build(), Versions.INITIAL));
        assertEquals(
                2,
                KvWire.txn(txn.addSuccess(txn.getFailure(0)).build(), Versions.INITIAL)
                        .success()
                        .size());
    }

    @Test
    void shouldRetryAJobThatFailsOnceBeforeTheBacklogIsDone() {
        try (Trial trial = new Trial(Instance.Kind.WORKER, directory)) {
            trial.append("once");
            trial.appendTo(
                    "in/1", Collections.nCopies(500, NewRecord.of("backlog")).toArray(NewRecord[]::new));
            trial.slow("backlog", Duration.ofSeconds(1), true);
            trial.fail("once", new IOException("not yet"));
            trial.start();
            trial.run(0.05);
            trial.heal("once");
            trial.run(3);
            assertTrue(trial.out().contains("once"), trial.calls::toString);
        }
    }
}
