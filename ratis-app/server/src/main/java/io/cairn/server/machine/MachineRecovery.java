package io.cairn.server.machine;

import io.cairn.api.admin.MachineHealth;
import io.cairn.consensus.Requester;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.MachineReport;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.machine.ChooseCopy;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.Resume;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Reports the status of this peer's state machine to the other members, and carries out an operator's decisions about a
 * stall or a suspension. Requests fail with {@link MachineStateException} if they changed nothing. Thread-safe and
 * non-blocking.
 */
final class MachineRecovery {
    private final ReplicatedStore replicated;
    private final Store store;
    private final PeerNetwork network;
    private final MachineJournal journal;
    private final ResultHashes results;
    private final Executor blocking;

    /** Starts serving the other members' requests. */
    MachineRecovery(ReplicatedStore replicated, MachineJournal journal, ResultHashes results, Executor blocking) {
        this.replicated = replicated;
        this.store = replicated.store();
        this.network = replicated.network();
        this.journal = journal;
        this.results = results;
        this.blocking = blocking;
        network.service()
                .serve(
                        CallCase.MACHINE_REPORT,
                        request -> CompletableFuture.completedFuture(
                                PeerResponse.newBuilder().setMachineReport(report())));
    }

    /**
     * Builds this peer's report. The skipped entries are read last, so that a skipped entry never appears to have
     * finished with a result.
     */
    private MachineReport report() {
        MachineJournal.Stall stall = journal.stall();
        long passed = journal.passed();
        try (View view = store.view()) {
            MachineState state = view.machineState();
            long applied = view.lastEntry().index();
            MachineReport.Builder report = MachineReport.newBuilder()
                    .setAwaitsVoters(true)
                    .setJavaRelease(Runtime.version().feature())
                    .setApplied(applied)
                    .setPassed(Math.max(passed, applied))
                    .addAllSkipped(state.skipped())
                    .addAllSkipped(journal.skipped());
            if (stall.index() > applied) {
                report.setStalled(stall.index()).setStall(stall.reason());
            }
            difference(state).ifPresent(found -> report.setDifference(found.toString()));
            Suspension suspension = state.suspension();
            if (suspension != null && suspension.diverged()) {
                Suspension.Copy copy = view.machine().copy();
                report.setSuspension(suspension.index())
                        .setFingerprint(copy.fingerprint())
                        .setRevision(copy.revision())
                        .setSequence(copy.sequence());
            }
            return report.build();
        }
    }

    private Optional<ResultHashes.Difference> difference(MachineState state) {
        return results.differenceAfter(state.lastChangeIndex());
    }

    /** Collects the reports of all members. Never fails. */
    CompletableFuture<MachineReports> reports() {
        return reportsUntil(report -> false);
    }

    /** Like {@link #reports}, but completes as soon as another member's report meets the condition. */
    CompletableFuture<MachineReports> reportsUntil(Predicate<MachineReport> suffices) {
        try (View view = store.view()) {
            return MachineReports.query(network, view.configuration(), report(), suffices);
        }
    }

    /**
     * Returns whether this peer was a voter before the entry that it is applying, and still is one. Entries from before
     * its promotion may have been skipped without its agreement.
     */
    boolean isVoter() {
        return store.cluster().configuration().hasVoter(network.ownId())
                && network.configuration().get().hasVoter(network.ownId());
    }

    MachineHealth health(View view, long nowMillis) {
        MachineState state = view.machineState();
        MachineHealth.Builder health = MachineHealth.newBuilder()
                .setAwaitsCode(state.source() == MachineState.Source.RESTORED)
                .setFailedTimers(view.usage().failedTimers())
                .setStalledIndex(store.isStalled() ? journal.stall().index() : 0)
                .setNondeterministicIndex(
                        difference(state).map(ResultHashes.Difference::index).orElse(0L));
        Suspension suspension = state.suspension();
        if (suspension != null) {
            health.setSuspensionAgeMs(Math.max(0, nowMillis - suspension.timeMillis()));
        }
        MachineRows.FailedTimers dropped = view.machine().dropped();
        boolean ofActiveCode = state.kept().isEmpty()
                || dropped.timeMillis() > state.kept().get(0).timeMillis();
        if (view.versions().hasV11() ? health.getFailedTimers() > 0 : dropped.count() > 0 && ofActiveCode) {
            health.setDroppedTimerAgeMs(Math.max(0, nowMillis - dropped.timeMillis()));
        }
        return health.build();
    }

    /** Skips the entry in which this peer and a majority have stalled, and completes with its index. */
    CompletableFuture<Long> skip() {
        long index = journal.stall().index();
        if (index == 0 || !store.isStalled()) {
            throw new MachineStateException("no call of the state machine has stalled on this peer");
        }
        return reports()
                .thenApplyAsync(
                        reports -> {
                            StallVerdict verdict = StallVerdict.of(index, reports);
                            if (verdict == StallVerdict.PASS) {
                                throw new MachineStateException("a member has applied Raft log entry " + index
                                        + ", so it cannot be skipped, and the other members will apply it too");
                            }
                            if (verdict == StallVerdict.WAIT && !hasStalledEverywhere(index, reports)) {
                                throw new MachineStateException(
                                        "a majority, and every voter that responds, must have stalled in Raft log"
                                                + " entry "
                                                + index + "; start more members, or wait for them");
                            }
                            return skip(index);
                        },
                        blocking);
    }

    private static boolean hasStalledEverywhere(long index, MachineReports reports) {
        return reports.majority(report -> report.getStalled() == index)
                && !reports.anyVoter(report -> report.getStalled() != index);
    }

    private long skip(long index) {
        try {
            if (!journal.skip(index)) {
                throw new MachineStateException("this peer no longer stalls in Raft log entry " + index);
            }
            return index;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Lifts a suspension that followed a stall, or chooses the copy that the {@link DivergenceResolver} continues from.
     *
     * @param from the name or the hexadecimal id of a member; may be empty after a stall
     */
    CompletableFuture<Outcome> resume(String from) {
        Suspension suspension = store.status().machine().suspension();
        if (suspension == null) {
            throw new MachineStateException("the state machine is not suspended");
        }
        if (!suspension.diverged()) {
            return replicated.propose(new Resume(suspension.index()), Requester.CLUSTER);
        }
        long member = member(from);
        return reports().thenCompose(reports -> {
            MachineReport report = reports.received().get(member);
            if (report == null || report.getSuspension() != suspension.index()) {
                throw new MachineStateException(
                        from + " does not respond, or has not caught up; start it, or choose another member");
            }
            return replicated.propose(new ChooseCopy(suspension.index(), report.getFingerprint()), Requester.CLUSTER);
        });
    }

    private long member(String from) {
        try (View view = store.view()) {
            return view.members().stream()
                    .filter(member -> !from.isEmpty()
                            && (member.name().equals(from)
                                    || Long.toHexString(member.id()).equals(from)))
                    .findFirst()
                    .orElseThrow(() -> new MachineStateException(
                            "the members' data differs; use --from to name the member whose copy to keep. `cairn"
                                    + " machine status` lists the members"))
                    .id();
        }
    }
}
