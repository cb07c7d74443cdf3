package io.cairn.server.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.space.CompactionRule.PeriodicRule;
import io.cairn.server.space.CompactionRule.RevisionRule;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Compact;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AutoCompactorTest {
    private final SimulatedTime time = new SimulatedTime();

    private final List<Command> proposed = new ArrayList<>();
    private Function<Command, Outcome> outcomes = command -> new Outcome.Compacted(1);
    private Duration interval;
    private long revision = 1;
    private boolean leads = true;
    private AutoCompactor compactor;

    private void keepHours(int hours) {
        run(new AutoCompaction(AutoCompaction.Mode.PERIODIC, Duration.ofHours(hours), 0, false), Duration.ofMinutes(6));
    }

    private void keepRevisions(long revisions) {
        run(new AutoCompaction(AutoCompaction.Mode.REVISION, Duration.ZERO, revisions, false), Duration.ofMinutes(5));
    }

    private void run(AutoCompaction settings, Duration checkInterval) {
        interval = checkInterval;
        compactor = new AutoCompactor(
                settings,
                time,
                time.newScheduler(),
                () -> revision,
                () -> leads,
                (sent, requester) -> propose(sent.command(), requester));
        compactor.start();
    }

    @AfterEach
    void close() {
        compactor.close();
    }

    private CompletableFuture<Outcome> propose(Command command, Requester requester) {
        assertTrue(requester.isCluster(), "must not wait behind clients");
        proposed.add(command);
        Outcome outcome = outcomes.apply(command);
        return outcome == null
                ? CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER))
                : CompletableFuture.completedFuture(outcome);
    }

    /** Runs the given number of checks. The store advances by ten revisions before each. */
    private void polls(int count) {
        for (int i = 0; i < count; i++) {

            revision += 10;
            time.advance(interval);
        }
    }

    private List<Long> revisions() {
        return proposed.stream().map(c -> ((Compact) c).revision()).toList();
    }

    @Test
    void shouldCompactToTheRevisionOfOnePeriodAgo() {
        keepHours(1);
        polls(10);
        assertEquals(List.of(), revisions(), "nothing is an hour old");
        polls(1);
        assertEquals(List.of(11L), revisions(), "the first note, of the first check");
        polls(9);
        assertEquals(1, proposed.size(), "once an hour");
        polls(1);
        assertEquals(List.of(11L, 111L), revisions());
    }

    @Test
    void shouldCompactOnceAnHourWhenThePeriodIsLonger() {
        keepHours(3);
        polls(30);
        assertEquals(List.of(), revisions());
        polls(21);
        assertEquals(List.of(11L, 111L, 211L), revisions());
    }

    @Test
    void shouldPollTenTimesInAShortPeriod() {
        assertEquals(Duration.ofMinutes(1), new PeriodicRule(Duration.ofMinutes(10), 0).pollInterval());
        assertEquals(Duration.ofMinutes(6), new PeriodicRule(Duration.ofHours(30), 0).pollInterval());
        keepRevisions(1);
        assertEquals(Duration.ofMinutes(5), new RevisionRule(1).pollInterval());
    }

    @Test
    void shouldOnlySampleRevisionsAsAFollower() {
        keepHours(1);
        leads = false;
        polls(15);
        assertEquals(List.of(), revisions());
        leads = true;
        polls(1);
        assertEquals(List.of(61L), revisions(), "knows at once what was an hour ago");
    }

    @Test
    void shouldRetryAFailedCompaction() {
        keepHours(1);
        outcomes = command -> null;
        polls(11);
        outcomes = command -> new Outcome.Compacted(1);
        polls(1);
        assertEquals(List.of(11L, 21L), revisions());
        polls(1);
        assertEquals(2, proposed.size());
    }

    @Test
    void shouldTreatAnAlreadyCompactedRevisionAsDone() {
        keepHours(1);
        outcomes = command -> new Outcome.Rejected(1, Outcome.Reason.COMPACTED);
        polls(12);
        assertEquals(List.of(11L), revisions());
    }

    @Test
    void shouldNotCompactWhenNothingChanged() {
        keepHours(1);
        for (int i = 0; i < 40; i++) {

            revision = 5;
            time.advance(interval);
        }
        assertEquals(List.of(5L), revisions());
    }

    @Test
    void shouldRetainTheConfiguredNumberOfRevisions() {
        keepRevisions(100);
        polls(9);
        assertEquals(List.of(), revisions());
        polls(2);
        assertEquals(List.of(1L, 11L), revisions());
        time.advance(interval);
        assertEquals(2, proposed.size(), "nothing new");
        leads = false;
        polls(1);
        assertEquals(2, proposed.size());
    }
}
