package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.common.NewRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker with a concurrency of 1 gets 1,000 short jobs, of which one in the middle may differ. */
class TakeAheadTest {
    private static final List<String> JOBS =
            IntStream.range(0, 1000).mapToObj(i -> "j" + i).toList();
    private static final String MIDDLE = "j600";

    private Trial trial;

    @BeforeEach
    void fill(@TempDir Path directory) {
        trial = new Trial(Instance.Kind.WORKER, directory);
        trial.appendTo("in/1", JOBS.stream().map(NewRecord::of).toArray(NewRecord[]::new));
    }

    @AfterEach
    void close() {
        trial.close();
    }

    private void assertEachRanOnceInOrder() {
        assertEquals(JOBS.stream().map(job -> job + "#1").toList(), trial.calls);
    }

    @Test
    void shouldNeedFewCallsForShortJobs() {
        Instance worker = trial.start();
        trial.run(1);

        assertEachRanOnceInOrder();
        assertTrue(worker.link.calls < 50, worker.link.calls + " calls");
        trial.assertDone(worker, JOBS.toArray(String[]::new));
    }

    @Test
    void shouldKeepTheOrderAndTheAttemptsOfJobsThatAreGivenBack() {
        trial.slow(MIDDLE, Duration.ofSeconds(1), true);
        trial.start();
        trial.run(3);

        assertEachRanOnceInOrder();
    }

    @Test
    void shouldLeaveTheJobsBehindASlowOneToAnotherWorker() {
        trial.slow(MIDDLE, Duration.ofMinutes(1), true);
        trial.start();
        trial.run(0.2);
        trial.start();
        trial.run(1);

        assertEachRanOnceInOrder();
        assertEquals(JOBS.size() - 1, trial.out().size());
    }

    @Test
    void shouldGiveBackWaitingJobsWhenItStops() {
        trial.on(MIDDLE, (self, records, _) -> {
            self.engine.stop();
            return Instance.Plan.now(() -> Trial.copy(records));
        });
        trial.start();
        trial.run(1);
        assertEquals(MIDDLE, trial.out().getLast());

        trial.start();
        trial.run(1);
        assertEachRanOnceInOrder();
    }

    @Test
    void shouldStartNoJobBeforeTheWriteOfTheLastOneIsStored() {
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        List<Long> revisions = new ArrayList<>();
        for (String job : List.of(MIDDLE, "j601")) {
            trial.on(job, (_, _, _) -> {
                revisions.add(trial.peer.read(view -> view.revision()));
                return Instance.Plan.now(() -> List.of(put));
            });
        }
        trial.start();
        trial.run(1);

        assertEquals(revisions.getFirst() + 1, revisions.getLast());
        assertEachRanOnceInOrder();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldBuryOnlyTheJobThatKillsItsWorker(int attempts) {
        trial.options.maxAttempts = attempts;
        trial.on(MIDDLE, (self, _, _) -> {
            self.crash();
            return Instance.Plan.now(List::of);
        });
        Instance worker = trial.start();
        for (int second = 0; second < 90; second++) {
            trial.run(1);
            worker = worker.isAlive() ? worker : trial.start();
        }

        assertEquals(1, trial.deadLetters().size());
        assertEquals(
                JOBS.stream().filter(job -> !job.equals(MIDDLE)).sorted().toList(),
                trial.out().stream().sorted().toList());
    }
}
