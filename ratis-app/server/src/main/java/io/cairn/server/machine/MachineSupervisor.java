package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.WarningThrottle;
import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.StartRefusedException;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.server.machine.MachineJournal.Stall;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.machine.CallReport;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine on a peer, and recovers from a call that does not return, as described in {@link
 * StallVerdict}. Call the methods on the apply thread, unless their documentation says otherwise.
 */
final class MachineSupervisor implements MachineDriver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineSupervisor.class);

    /**
     * The number of process deaths in one entry after which the entry counts as stalled. A process may be killed during
     * an entry by chance, but is unlikely to be killed twice in the same entry.
     */
    private static final int DEATHS_MAX = 2;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * A learner's first pause while it waits for the voters. The voters are usually about to finish the entry, so the
     * pauses start short and then double.
     */
    private static final Duration LEARNER_PAUSE_MIN = Duration.ofMillis(1);

    /** The other parts of the peer that the supervisor works with. */
    record Context(
            ConfiguredMachine own,
            CodeCache code,
            MachineJournal journal,
            ResultHashes results,
            Supplier<CompletableFuture<MachineReports>> reports,
            VoterProgress voters,
            FailStop failStop,
            Consumer<CallReport> metrics) {}

    private final Context peer;
    private final MachineJournal journal;
    private final MachineWorker worker;
    private final MachineWorker retryWorker;
    private final Clock clock;
    private final WarningThrottle waiting = new WarningThrottle();
    private volatile boolean stalled;
    private volatile boolean awaitsOperator;
    private volatile boolean stopping;

    /**
     * Whether the last call ran the instance that this peer was started with, rather than code that the cluster stores.
     * The code of that instance may have changed since the entry first ran.
     */
    private volatile boolean ranOwn;

    MachineSupervisor(Context peer, MachineWorker.Limits limits, Clock clock) {
        this.peer = peer;
        this.journal = peer.journal();
        this.worker = new MachineWorker(limits, MachineWorker.Serves.CLIENTS);
        this.retryWorker = new MachineWorker(limits.raised(), MachineWorker.Serves.CLIENTS);
        this.clock = clock;
    }

    @Override
    public StateMachine resolve(Versions versions, @Nullable MachineCode code, Supplier<Bytes> jar) {
        ranOwn = code == null;
        StateMachine machine = code == null
                ? MachineDriver.require(versions, peer.own().instance())
                : peer.code().get(code, jar);
        Thread.currentThread().setContextClassLoader(machine.getClass().getClassLoader());
        return machine;
    }

    @Override
    public <T> EntryAttempt<T> execute(long index, Supplier<EntryAttempt<T>> attempts) {
        if (journal.skipReason(index) != null) {
            return skip(index, attempts);
        }
        String stall = earlierStall(index);
        if (stall == null) {
            EntryAttempt<T> attempt = attempts.get();
            stall = run(worker, index, attempt);
            if (stall == null) {
                return attempt;
            }
        }
        stalled = true;
        try {
            return recover(new Stall(index, stall), attempts);
        } catch (IOException e) {
            throw new FaultException("cannot record that the state machine has stalled: " + e.getMessage(), e);
        } finally {
            stalled = false;
        }
    }

    private @Nullable String earlierStall(long index) {
        if (journal.stall().index() == index) {
            return journal.stall().reason();
        }
        if (journal.deaths(index) >= DEATHS_MAX) {
            return "the peer's process ended twice while it ran the state machine, probably for lack of heap";
        }
        return index <= journal.passed() || awaitVoters(index) ? null : "a call stalled on the voters";
    }

    /**
     * Waits until this peer may run the entry. Returns false if this peer is a learner and the entry has stalled on
     * another member, in which case this peer must await the verdict.
     */
    private boolean awaitVoters(long index) {
        VoterProgress.State state = peer.voters().of(index);
        Backoff backoff = new Backoff(LEARNER_PAUSE_MIN, POLL_INTERVAL);
        while (state == VoterProgress.State.PENDING) {
            Duration pause = backoff.next();
            // A learner that starts while the voters are down must still open its client port.
            awaitsOperator = pause.equals(POLL_INTERVAL);
            pause(pause);
            state = peer.voters().of(index);
        }
        awaitsOperator = false;
        return state == VoterProgress.State.RUNNABLE;
    }

    /** Returns null if the attempt has a result, and otherwise describes the stall. */
    private @Nullable String run(MachineWorker on, long index, EntryAttempt<?> attempt) {
        boolean isReplay = index <= journal.passed();
        journal.begins(index);
        String stall;
        try {
            stall = on.run(index, attempt);
        } catch (FaultException fault) {
            journal.ended(index, false);
            throw fault;
        }
        EntryAttempt.Effects effects = stall == null ? attempt.effects() : null;
        journal.ended(index, stall == null);
        if (stall != null) {
            peer.code().discard();
        } else if (effects != null) {
            record(index, effects);
        }
        if (stall == null && !isReplay) {
            attempt.reports().forEach(peer.metrics());
        }
        return stall;
    }

    private void record(long index, EntryAttempt.Effects effects) {
        if (ranOwn) {
            if (journal.contradicts(index, effects)) {
                throw refuse("the state machine behaves differently in the replay: Raft log entry " + index
                        + ", which begins with " + effects.first()
                        + ", has a different effect than it had before. Start this peer with the code"
                        + " that it ran last. If"
                        + " the code is the same, it is not deterministic: delete "
                        + journal.effectsFile() + " to accept the new effect");
            }
            journal.record(index, effects);
        }
        peer.results().record(index, effects);
    }

    private FaultException refuse(String message) {
        peer.failStop().stop(message, new StartRefusedException(message));
        return new FaultException(message);
    }

    private <T> EntryAttempt<T> recover(Stall stall, Supplier<EntryAttempt<T>> attempts) throws IOException {
        long index = stall.index();
        LOG.warn("in Raft log entry {}, {}; querying the other members", index, stall.reason());
        journal.stalled(stall);
        if (awaitVerdict(index) == StallVerdict.SKIP) {
            journal.skip(index);
        } else {
            journal.stalled(Stall.NONE);
        }
        // Check the journal again, because an operator may have skipped the entry since the verdict. An operator cannot
        // skip it after this point, because the journal no longer records a stall.
        if (journal.skipReason(index) != null) {
            return skip(index, attempts);
        }
        if (journal.deaths(index) <= DEATHS_MAX) {
            LOG.warn("a member has applied Raft log entry {}: running it again, with more time and stack", index);
            EntryAttempt<T> attempt = attempts.get();
            if (run(retryWorker, index, attempt) == null) {
                journal.sync();
                return attempt;
            }
        }
        throw fetchCopy(stall);
    }

    private StallVerdict awaitVerdict(long index) {
        while (true) {
            MachineReports reports = peer.reports().get().join();
            StallVerdict verdict = StallVerdict.of(index, reports);
            awaitsOperator = verdict == StallVerdict.WAIT && !reports.allVoters(report -> true);
            if (verdict != StallVerdict.WAIT) {
                return verdict;
            }
            if (awaitsOperator) {
                waiting.log(
                        LOG::warn,
                        "all writes are blocked, because a voter that is down may have applied Raft log entry " + index
                                + "; start it, or run `cairn machine skip`");
            }
            pause(POLL_INTERVAL);
        }
    }

    /** Stops this peer to fetch the data of a member that has applied the entry, as soon as there is one. */
    private FaultException fetchCopy(Stall stall) {
        long index = stall.index();
        while (true) {
            Set<Long> sources = peer.reports().get().join().that(report -> report.getApplied() >= index);
            if (!sources.isEmpty()) {
                return supersede(
                        "this peer cannot apply Raft log entry " + index + ", which other members have applied",
                        index,
                        sources);
            }
            if (journal.passed() >= index) {
                return refuse("this peer has applied Raft log entry " + index + " before, but now " + stall.reason()
                        + ". Start it with the code and the memory that it had");
            }
            pause(POLL_INTERVAL);
        }
    }

    private FaultException supersede(String message, long index, Set<Long> sources) {
        peer.failStop().stop(message, FailStop.DivergedFromMajorityException.superseded(message, index, sources));
        return new FaultException(message);
    }

    private void pause(Duration time) {
        try {
            clock.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while the state machine is stalled", e);
        }
        if (stopping) {
            throw new FaultException("the peer is stopping");
        }
    }

    private <T> EntryAttempt<T> skip(long index, Supplier<EntryAttempt<T>> attempts) {
        String reason = Objects.requireNonNull(journal.skipReason(index));
        LOG.warn("skipping the calls of Raft log entry {}, and suspending the state machine: {}", index, reason);
        EntryAttempt<T> attempt = attempts.get();
        attempt.skip(reason);
        return attempt;
    }

    /**
     * Stops this peer to fetch the copy of the data that an operator chose after a divergence. Only a member with that
     * copy can apply the entry. Any snapshot that includes the entry therefore has the chosen data, whichever member
     * sends it.
     */
    @Override
    public void superseded(long index) {
        throw supersede(
                "the cluster has continued from another member's copy of the data",
                index,
                peer.reports().get().join().members());
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public boolean isStalled() {
        return stalled;
    }

    /** See {@link MachineHost#awaitsOperator}. Thread-safe. */
    boolean awaitsOperator() {
        return awaitsOperator;
    }

    /** Lets the apply thread abandon a call that does not return. Thread-safe. */
    void stop() {
        stopping = true;
        worker.stop();
        retryWorker.stop();
    }

    @Override
    public void close() {
        stop();
        CloseStack.inOrder(worker, retryWorker);
    }
}
