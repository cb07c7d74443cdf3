package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.command.Sender;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.machine.EntryAttempt.Call;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs the state machine's commands and timers in one entry. Throws the same exceptions as {@link MachineCall#run}. */
public final class MachineRunner {
    private final MachineRules rules;
    private final EntryAttempt<?> attempt;
    private final CommandTransaction.Context entry;
    private final EntryBudget budget;
    private final TableOverlay table;
    private final IdempotencyKeys keys;
    private final EffectRecorder effects;

    /** The calls of the current command or timer. */
    private final List<CallReport> unsettled = new ArrayList<>();

    private @Nullable StateMachine machine;

    /** The state for which {@link #machine} was resolved. */
    private @Nullable MachineState resolvedFor;

    /**
     * The caller of the state machine, and the conditions of the call.
     *
     * @param user the name of the user, or empty if unauthenticated
     * @param writable see {@link Sender#writable}
     * @param mayGrow false to reject the call if it needs more space
     * @param inTransaction whether the call is part of a transaction, whose other operations fail if the call fails
     */
    record Origin(String user, Predicate<KeyRange> writable, boolean mayGrow, boolean inTransaction) {}

    public MachineRunner(
            MachineRules rules,
            EntryAttempt<?> attempt,
            CommandTransaction.Context entry,
            IdempotencyKeys keys,
            EntryBudget budget) {
        this.rules = rules;
        this.attempt = attempt;
        this.entry = entry;
        this.budget = budget;
        this.table = entry.table();
        this.keys = keys;
        this.effects = new EffectRecorder(table);
    }

    /** Suspends the state machine if this attempt skips its calls. Call before anything else in the entry. */
    public void begin() {
        String reason = attempt.skipReason();
        if (reason != null) {
            rules.skip(reason);
        }
    }

    /** Reports the state machine's effects to the attempt. Call after everything else in the entry. */
    public void end() {
        effects.reportTo(attempt);
    }

    Outcome apply(Submit command, Origin origin) {
        Outcome.Reason obstacle = rules.obstacle();
        if (obstacle != null) {
            throw new CommandRejectedException(obstacle);
        }
        Outcome first = command.firstOutcome(keys, origin.user(), entry.keys().revision());
        if (first instanceof Outcome.AlreadyApplied && origin.inTransaction()) {
            throw AbortException.rejecting(
                    "the command with this idempotency key was applied, and its result was purged");
        }
        return first != null
                ? first
                : run(
                        new Call(Call.Kind.COMMAND, command.body()),
                        origin,
                        outcome -> command.remember(keys, origin.user(), outcome, entry.nowMillis()));
    }

    public void fire(Bytes timer, boolean mayGrow) {
        run(new Call(Call.Kind.TIMER, timer), new Origin("", _ -> true, mayGrow, false), returned -> {});
    }

    /** Records the last timer that failed, and returns the description of its failure. */
    public String failed(Bytes timer, Outcome outcome) {
        String failure = outcome instanceof Outcome.Failed failed
                ? MachineFailure.describe(failed.cause())
                : "it was refused as " + ((Outcome.Rejected) outcome).reason();
        long count = new MachineRows(table).dropped().count() + 1;
        MachineRows.put(table, new MachineRows.FailedTimers(count, timer, entry.nowMillis(), failure));
        return failure;
    }

    /**
     * Runs a command or timer in its own transaction.
     *
     * @param withResult a callback that receives the result, and may make further changes that count as part of the
     *     call
     */
    private Outcome run(Call call, Origin origin, Consumer<Outcome.MachineResult> withResult) {
        StateMachine own = machine();
        effects.begins(call);
        MachineCall access = new MachineCall(attempt, new ReadBudget(budget.limit()));
        CommandTransaction transaction =
                new CommandTransaction(entry, rules.versions(), origin.user(), access, budget.limit());
        try (TableOverlay.Step changes = table.step()) {
            Bytes result = access.run(call, () -> measure(own, call, transaction, origin, access));
            budget.take(result.length());
            long sequence = rules.versions().hasV11() ? transaction.lastSequence() : Outcome.NO_SEQUENCE;
            withResult.accept(new Outcome.MachineResult(0, result, sequence));
            // Replacing or deleting the state machine's own data needs no space, since it has no history.
            long freed = call.kind() == Call.Kind.TIMER ? Timers.sizeOf(call.subject()) : 0;
            if (!origin.mayGrow() && (transaction.putsSharedKey() || changes.growth() > freed)) {
                throw new CommandRejectedException(Outcome.Reason.NO_SPACE);
            }
            transaction.commit();
            effects.returned(result, changes, transaction, origin.inTransaction());
            return new Outcome.MachineResult(entry.keys().revision(), result, sequence);
        }
    }

    /** Runs as code of the state machine. */
    private Bytes measure(
            StateMachine own, Call call, CommandTransaction transaction, Origin origin, MachineCall access) {
        boolean isCommand = call.kind() == Call.Kind.COMMAND;
        String name =
                Objects.requireNonNull(isCommand ? own.nameOfCommand(call.subject()) : own.nameOfTimer(call.subject()));
        access.execute(() -> CommandRejectedException.require(
                MachinePermissions.allows(origin.writable(), name), Outcome.Reason.PERMISSION_DENIED));
        CallReport.Kind kind = isCommand ? CallReport.Kind.COMMAND : CallReport.Kind.TIMER;
        long began = rules.nanoTime();
        try {
            Bytes result = invoke(own, call, transaction);
            unsettled.add(new CallReport(kind, name, rules.nanoTime() - began, null, transaction.counts()));
            return result;
        } catch (Throwable thrown) {
            unsettled.add(new CallReport(kind, name, rules.nanoTime() - began, thrown, Map.of()));
            throw thrown;
        }
    }

    /**
     * Reports the calls of a command or timer that has ended. Calls that were rolled back for another cause than their own
     * exception are left out, because they may be repeated.
     */
    public void settle(Outcome outcome) {
        for (CallReport report : unsettled) {
            if (!(outcome instanceof Outcome.Failure)
                    || (outcome instanceof Outcome.Failed && report.thrown() != null)) {
                attempt.reports().add(report);
            }
        }
        unsettled.clear();
    }

    private static Bytes invoke(StateMachine machine, Call call, Transaction transaction) {
        if (call.kind() == Call.Kind.COMMAND) {
            return machine.apply(call.subject(), transaction);
        }
        machine.onTimer(call.subject(), transaction);
        return Bytes.EMPTY;
    }

    /**
     * Returns the instance to call, which is resolved again if necessary, because the code may change between two
     * commands of one entry.
     */
    @SuppressWarnings("ReferenceEquality") // An unchanged state is the same object.
    private StateMachine machine() {
        if (machine == null || resolvedFor != rules.state() || rules.state().active() == null) {
            machine = rules.resolve(attempt);
            resolvedFor = rules.state();
        }
        return machine;
    }
}
