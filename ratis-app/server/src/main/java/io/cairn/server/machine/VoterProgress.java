package io.cairn.server.machine;

import io.cairn.protocol.MachineReport;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps a learner from calling the state machine for an entry before another member has. The voters skip an entry that
 * stalls all of them without waiting for a learner, so a learner that had run it to its end would have other data, and
 * might have shown a result that never counts. For the apply thread.
 */
final class VoterProgress {
    /** What is known of an entry. */
    enum State {
        /** This peer is a voter, or another member has got past the entry with a result. */
        RUNNABLE,
        /** The entry has stalled on another member, or was skipped. */
        STALLED,
        /** No member that responds has finished its attempt. */
        PENDING
    }

    private final BooleanSupplier isVoter;
    private final Function<Predicate<MachineReport>, CompletableFuture<MachineReports>> reports;

    /** From the last reports. A learner that is behind asks once for many entries. */
    private long passed;

    private Set<Long> skipped = Set.of();

    /** @param reports asks all members, and completes early once a report meets the condition; never fails */
    VoterProgress(
            BooleanSupplier isVoter, Function<Predicate<MachineReport>, CompletableFuture<MachineReports>> reports) {
        this.isVoter = isVoter;
        this.reports = reports;
    }

    /** Blocks for one round of calls if this peer is a learner and the last reports do not cover the entry. */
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

    /** A learner that has been promoted since may be the only member left to run the entry. The others now wait for it. */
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
