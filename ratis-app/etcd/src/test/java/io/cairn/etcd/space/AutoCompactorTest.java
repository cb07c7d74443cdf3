package io.cairn.etcd.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SharedScheduler;
import io.cairn.etcd.space.CompactionRule.PeriodicRule;
import io.cairn.etcd.space.CompactionRule.RevisionRule;
import io.cairn.log.Requester;
import io.cairn.log.UnavailableException;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Command.Compact;
import io.cairn.statemachine.command.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs on a fake clock. */
class AutoCompactorTest {
    private static final long HOUR = Duration.ofHours(1).toNanos();

    private final List<Command> proposed = new ArrayList<>();
    private Function<Command, Outcome> answers = command -> new Outcome.Compacted(1);
    private long now = 1_000_000;
    private long revision = 1;
    private boolean authenticates;
    private boolean leads = true;
    private AutoCompactor compactor;

    private void run(CompactionRule rule) {
        compactor = new AutoCompactor(rule, () -> now, () -> revision, () -> leads, () -> authenticates, this::propose);
    }

    @AfterEach
    void close() {
        compactor.close();
    }

    private CompletableFuture<Outcome> propose(Command command, Requester requester) {
        assertTrue(requester.isCluster(), "must not wait behind clients");
        proposed.add(command);
        Outcome outcome = answers.apply(command);
        return outcome == null
                ? CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER))
                : CompletableFuture.completedFuture(outcome);
    }

    /** Runs a check every tenth of an hour; the store advances ten revisions in between. */
    private void polls(int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            now += HOUR / 10;
            revision += 10;
            compactor.poll();
            settle();
        }
    }

    /** Proposals are recorded on the scheduler's thread. */
    private void settle() throws InterruptedException {
        CountDownLatch settled = new CountDownLatch(1);
        SharedScheduler.execute(settled::countDown);
        assertTrue(settled.await(60, TimeUnit.SECONDS));
    }

    private List<Long> revisions() {
        return proposed.stream().map(c -> ((Compact) c).revision()).toList();
    }

    @Test
    void shouldCompactToWhatWasOnePeriodAgo() throws Exception {
        run(new PeriodicRule(Duration.ofHours(1), now));
        polls(10);
        assertEquals(List.of(), revisions(), "nothing is an hour old");
        polls(1);
        assertEquals(List.of(11L), revisions(), "the first note, of the first look");
        polls(9);
        assertEquals(1, proposed.size(), "once an hour");
        polls(1);
        assertEquals(List.of(11L, 111L), revisions());
    }

    @Test
    void shouldCompactOnceAnHourWhenThePeriodIsLonger() throws Exception {
        run(new PeriodicRule(Duration.ofHours(3), now));
        polls(30);
        assertEquals(List.of(), revisions());
        polls(21);
        assertEquals(List.of(11L, 111L, 211L), revisions());
    }

    @Test
    void shouldLookTenTimesInAShortPeriod() {
        assertEquals(Duration.ofMinutes(1), new PeriodicRule(Duration.ofMinutes(10), 0).every());
        assertEquals(Duration.ofMinutes(6), new PeriodicRule(Duration.ofHours(30), 0).every());
        run(new RevisionRule(1));
        assertEquals(Duration.ofMinutes(5), new RevisionRule(1).every());
    }

    @Test
    void shouldLeaveItToTheLeaderButKeepTheBooks() throws Exception {
        run(new PeriodicRule(Duration.ofHours(1), now));
        leads = false;
        polls(15);
        assertEquals(List.of(), revisions());
        leads = true;
        polls(1);
        assertEquals(List.of(61L), revisions(), "knows at once what was an hour ago");
    }

    @Test
    void shouldTryAgainWhatFailed() throws Exception {
        run(new PeriodicRule(Duration.ofHours(1), now));
        answers = command -> null;
        polls(11);
        answers = command -> new Outcome.Compacted(1);
        polls(1);
        assertEquals(List.of(11L, 21L), revisions());
        polls(1);
        assertEquals(2, proposed.size());
    }

    @Test
    void shouldTakeForDoneWhatSomebodyElseDid() throws Exception {
        run(new PeriodicRule(Duration.ofHours(1), now));
        answers = command -> new Outcome.Rejected(1, Outcome.Reason.COMPACTED);
        polls(12);
        assertEquals(List.of(11L), revisions());
    }

    @Test
    void shouldNotCompactWhenNothingChanged() throws Exception {
        run(new PeriodicRule(Duration.ofHours(1), now));
        for (int i = 0; i < 40; i++) {
            now += HOUR / 10;
            revision = 5;
            compactor.poll();
            settle();
        }
        assertEquals(List.of(5L), revisions());
    }

    @Test
    void shouldKeepSoManyRevisions() throws Exception {
        run(new RevisionRule(100));
        polls(9);
        assertEquals(List.of(), revisions());
        polls(2);
        assertEquals(List.of(1L, 11L), revisions());
        compactor.poll();
        settle();
        assertEquals(2, proposed.size(), "nothing new");
        leads = false;
        polls(1);
        assertEquals(2, proposed.size());
    }
}
