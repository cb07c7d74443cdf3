package io.cairn.server.machine;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.protocol.MachineReport;
import io.cairn.store.command.MachineControl;
import io.cairn.store.command.WriteSet;
import io.cairn.store.machine.Suspension;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Ends a suspension in which the members' data differs. Until an operator has chosen a copy, it keeps the fence around
 * all that may differ. Then the members with another copy fetch the chosen one, one at a time, and the state machine
 * resumes. Its methods must not run concurrently.
 */
final class DivergenceResolver {
    /**
     * How long a member waits for its turn while a voter is silent: that one may be fetching, or down for good.
     */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Proposals proposals;
    private final FailStop failStop;
    private final boolean restartsItself;
    private final Clock clock;
    private OptionalLong waitingSince = OptionalLong.empty();

    /** @param restartsItself whether this peer comes back by itself after it has stopped to fetch the data */
    DivergenceResolver(Proposals proposals, FailStop failStop, boolean restartsItself, Clock clock) {
        this.proposals = proposals;
        this.failStop = failStop;
        this.restartsItself = restartsItself;
        this.clock = clock;
    }

    /**
     * Takes the next step, if it is this peer's.
     *
     * @param written what the state machine has written on this peer
     */
    CompletableFuture<?> step(Suspension suspension, WriteSet written, MachineReports reports) {
        Predicate<MachineReport> suspended = report -> report.getSuspension() == suspension.index();
        WriteSet fence = suspension.fence().with(haveSameCounters(reports, suspended) ? written : WriteSet.ALL);
        if (!fence.equals(suspension.fence())) {
            return proposals.propose(new MachineControl.Suspend(suspension.index(), "", fence), Requester.CLUSTER);
        }
        if (suspension.chosen().isEmpty()) {
            waitingSince = OptionalLong.empty();
            return CompletableFuture.completedFuture(null);
        }
        Predicate<MachineReport> chosen = suspended.and(
                report -> report.getFingerprint() == suspension.chosen().getAsLong());
        SortedSet<Long> superseded = reports.that(suspended.and(chosen.negate()));
        // With the copy on a majority, it outlasts the loss of any one member, and the cluster the stop of all others.
        if (superseded.isEmpty() && reports.majority(chosen)) {
            return proposals.propose(new MachineControl.Resume(suspension.index()), Requester.CLUSTER);
        }
        boolean isNext = !superseded.isEmpty() && superseded.first() == reports.ownId() && reports.any(chosen);
        if (!isNext) {
            waitingSince = OptionalLong.empty();
        } else if (reports.allVoters(suspended) || hasWaitedEnough()) {
            String message = "the cluster continues from the data of other members";
            Throwable cause = FailStop.OutvotedException.superseded(message, suspension.index(), reports.that(chosen));
            // Stopping writes to the disk, which the scheduler must not wait for.
            return CompletableFuture.runAsync(
                    () -> failStop.stop(message, cause), task -> DaemonThreads.start("superseded", task));
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Once the revisions or the sequence numbers differ, so does every key or record that a client writes afterwards. */
    private static boolean haveSameCounters(MachineReports reports, Predicate<MachineReport> suspended) {
        return reports.received().values().stream()
                        .filter(suspended)
                        .map(report -> List.of(report.getRevision(), report.getSequence()))
                        .distinct()
                        .count()
                <= 1;
    }

    private boolean hasWaitedEnough() {
        if (waitingSince.isEmpty()) {
            waitingSince = OptionalLong.of(clock.nanoTime());
        }
        return restartsItself && clock.nanoTime() - waitingSince.getAsLong() >= PATIENCE.toNanos();
    }
}
