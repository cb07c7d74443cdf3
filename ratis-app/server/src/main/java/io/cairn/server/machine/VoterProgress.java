package io.cairn.server.machine;

import io.cairn.protocol.MachineReport;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Prevents a learner from calling the state machine for an entry before another member has passed that entry, which
 * means that all of the entry's calls have returned there. If an entry stalls on all voters, they skip it without
 * waiting for learners. A learner that had completed the entry would then have different data, and might have exposed a
 * result that never takes effect. Use this class only on the apply thread.
 */
final class VoterProgress {
    /** The known progress of an entry. */
    enum State {
        /** This peer is a voter, or another member has passed the entry with a result. */
        RUNNABLE,
        /** The entry has stalled on another member, or was skipped. */
        STALLED,
        /** No member that responds has finished its attempt. */
        PENDING
    }

    private final BooleanSupplier isVoter;
    private final Function<Predicate<MachineReport>, CompletableFuture<MachineReports>> reports;

    /**
     * The highest passed index in the last reports. It is cached, so that a lagging learner needs only one round of
     * calls for many entries.
     */
    private long passed;

    private Set<Long> skipped = Set.of();

    /**
     * Creates the tracker.
     *
     * @param reports queries all members, completes early once a report meets the condition, and never fails
     */
    VoterProgress(
            BooleanSupplier isVoter, Function<Predicate<MachineReport>, CompletableFuture<MachineReports>> reports) {
        this.isVoter = isVoter;
        this.reports = reports;
    }

    /**
     * Returns the state of an entry. Blocks for one round of calls if this peer is a learner and the last reports do
     * not cover the entry.
     */
    State of(long index) {
        if (isVoter.getAsBoolean()) {
            return State.RUNNABLE;
        }
        if (index > passed) {
            MachineReports now =
                    reports.apply(report -> report.getPassed() >= index).join();
            remember(now);
            if (index > passed) {
                return withoutResult(index, now);
            }
        }
        return skipped.contains(index) ? State.STALLED : State.RUNNABLE;
    }

    /**
     * Returns the state of an entry that no member has passed. This peer may run the entry if it was a learner at that
     * entry but has since been promoted. It may be the only member left to run the entry, in which case the other
     * members are waiting for it.
     */
    private static State withoutResult(long index, MachineReports now) {
        if (now.any(report -> report.getStalled() == index)) {
            return State.STALLED;
        }
        return now.voters().contains(now.ownId()) && now.majority(report -> true) ? State.RUNNABLE : State.PENDING;
    }

    private void remember(MachineReports now) {
        passed = now.received().values().stream()
                .mapToLong(MachineReport::getPassed)
                .max()
                .orElse(0);
        skipped = now.received().values().stream()
                .flatMap(report -> report.getSkippedList().stream())
                .collect(Collectors.toSet());
    }
}
