package io.cairn.server.machine;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.protocol.MachineReport;
import io.cairn.store.machine.Resume;
import io.cairn.store.machine.Suspend;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.WriteSet;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Resolves a suspension during which the members' data differs. Until an operator has chosen a copy, this class extends
 * the fence, which is the set of data that clients may not access, to all data that may differ. After the choice, the
 * members with a different copy fetch the chosen one, one member at a time, and the state machine resumes. The methods
 * must not run concurrently.
 */
final class DivergenceResolver {
    /**
     * How long a member delays its fetch while a voter does not respond. That voter may be fetching the data too, or
     * may be down permanently.
     */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    private final Proposals proposals;
    private final FailStop failStop;
    private final boolean restartsItself;
    private final Clock clock;
    private OptionalLong waitingSince = OptionalLong.empty();

    /**
     * Creates the resolver.
     *
     * @param restartsItself whether this peer restarts automatically after it has stopped to fetch the data
     */
    DivergenceResolver(Proposals proposals, FailStop failStop, boolean restartsItself, Clock clock) {
        this.proposals = proposals;
        this.failStop = failStop;
        this.restartsItself = restartsItself;
        this.clock = clock;
    }

    /**
     * Performs the next step of the resolution, if this peer is responsible for it.
     *
     * @param written the state machine's write set on this peer
     */
    CompletableFuture<?> step(Suspension suspension, WriteSet written, MachineReports reports) {
        Predicate<MachineReport> suspended = report -> report.getSuspension() == suspension.index();
        WriteSet fence = suspension.fence().with(haveSameCounters(reports, suspended) ? written : WriteSet.ALL);
        if (!fence.equals(suspension.fence())) {
            return proposals.propose(new Suspend(suspension.index(), "", fence), Requester.CLUSTER);
        }
        if (suspension.chosen().isEmpty()) {
            waitingSince = OptionalLong.empty();
            return CompletableFuture.completedFuture(null);
        }
        Predicate<MachineReport> chosen = suspended.and(
                report -> report.getFingerprint() == suspension.chosen().getAsLong());
        SortedSet<Long> superseded = reports.that(suspended.and(chosen.negate()));
        // Once a majority has the chosen copy, the copy survives the loss of any one member, and the cluster stays
        // available even if all members without that copy stop to fetch it.
        if (superseded.isEmpty() && reports.majority(chosen)) {
            return proposals.propose(new Resume(suspension.index()), Requester.CLUSTER);
        }
        boolean isNext = !superseded.isEmpty() && superseded.first() == reports.ownId() && reports.any(chosen);
        if (!isNext) {
            waitingSince = OptionalLong.empty();
        } else if (reports.allVoters(suspended) || hasWaitedEnough()) {
            String message = "the cluster continues from the data of other members";
            Throwable cause = FailStop.DivergedFromMajorityException.superseded(
                    message, suspension.index(), reports.that(chosen));
            // Stop the peer on another thread, because the scheduler must not wait for the disk writes that this
            // involves.
            return CompletableFuture.runAsync(
                    () -> failStop.stop(message, cause), task -> DaemonThreads.start("superseded", task));
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns whether the members agree on the revision and the sequence number. If they do not, every key or record
     * that a client writes afterwards differs too.
     */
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
        return restartsItself && clock.nanoTime() - waitingSince.getAsLong() >= GRACE_PERIOD.toNanos();
    }
}
