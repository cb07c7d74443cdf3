package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.store.auth.Access;
import io.cairn.store.auth.AuthRules;
import io.cairn.store.auth.Tenant;
import io.cairn.store.cluster.AlarmRules;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterRules;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.command.AuthCommand;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.ClusterCommand;
import io.cairn.store.command.Command;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Command.LeaseExpire;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.Command.OpenSession;
import io.cairn.store.command.Command.PublishEntryLimit;
import io.cairn.store.command.Command.PublishMember;
import io.cairn.store.command.Command.SessionWrite;
import io.cairn.store.command.Command.UserCommand;
import io.cairn.store.command.GrowthEstimate;
import io.cairn.store.command.MachineControl;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.command.Versions;
import io.cairn.store.command.WriteSet;
import io.cairn.store.engine.Overlay;
import io.cairn.store.engine.State;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.CommandRefusedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.kv.KvRules;
import io.cairn.store.kv.TxnPlan;
import io.cairn.store.lease.LeaseRules;
import io.cairn.store.logs.LogRules;
import io.cairn.store.logs.Sequences;
import io.cairn.store.machine.CommandTransaction;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.machine.MachineRules;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.session.IdempotencyKeys;
import io.cairn.store.session.Sessions;
import io.cairn.store.timer.MachineTimers;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the commands of one entry against its overlay. Each command is atomic. */
public final class Execution {
    private static final Logger LOG = LoggerFactory.getLogger(Execution.class);

    /** The heap overhead of an operation in a transaction: the decoded operation, its change and its outcome. */
    private static final long OPERATION_BYTES = 512;

    /** Further due timers wait for the next entry, so that a backlog does not delay the clients' commands. */
    private static final int TIMERS_PER_ENTRY_MAX = 1000;

    private final Overlay state;
    private final EntryId entryId;
    private final long nowMillis;
    private final EntryBudget budget;
    private final KvRules keys;
    private final Sessions sessions;
    private final LogRules logs;
    private final MachineTimers machineTimers;
    private final Timers timers;
    private final MachineRules machineRules;
    private final MachineRunner machine;
    private final Predicate<State> isLast;
    private final List<BatchResult> results = new ArrayList<>();
    private ClusterMetadata clusterMetadata;
    private DedupTable origins;
    private Access access;

    /** The savepoint at the start of the current command. */
    private Overlay.Savepoint savepoint;
    /** The user who sent the current command; empty if unauthenticated. */
    private String user = "";

    /** Whose shares the current command counts against. No shares apply before cluster version 7. */
    private Tenant tenant = Tenant.ADMIN;

    /** Whether the current command may add data during a NOSPACE alarm; see {@link GrowthEstimate#isCursorCommit}. */
    private boolean usesReserve;

    /**
     * What the entry finds besides the rows.
     *
     * @param metadata the metadata before the entry, but with the entry's ID and time
     * @param access the authorizer for the users and roles before the entry
     * @param isLast whether a state is the one to stop at; no timer or command begins once it is reached
     */
    record Context(
            StoreMetadata metadata,
            Access access,
            EntryLimit limit,
            MachineState machine,
            MachineDriver driver,
            Predicate<State> isLast) {}

    Execution(Overlay state, Context entry, EntryAttempt<?> attempt) {
        this.state = state;
        this.entryId = entry.metadata().lastEntry();
        this.nowMillis = entry.metadata().timeMillis();
        this.isLast = entry.isLast();
        this.clusterMetadata = entry.metadata().clusterMetadata();
        this.origins = entry.metadata().origins();
        this.access = entry.access();
        this.savepoint = state.begin();
        this.budget = new EntryBudget(entry.limit());
        this.keys = new KvRules(state, budget);
        this.sessions = new Sessions(state, budget::take);
        this.logs = new LogRules(state, nowMillis, this::versions, budget::take);
        this.machineTimers = new MachineTimers(state.userData(), budget::take);
        this.timers = machineTimers.pending();
        this.machineRules = new MachineRules(state, entry.metadata(), entry.machine(), entry.driver());
        this.machine = new MachineRunner(
                machineRules,
                attempt,
                new CommandTransaction.Context(state, logs, machineTimers, nowMillis, budget::take),
                budget);
    }

    /** Fires the timers that are due, if any may be, and then executes the batches that are no duplicates. */
    Execution run(List<Batch> batches, boolean timersDue) {
        machine.begin();
        if (timersDue) {
            fireTimers();
        }
        for (Batch batch : batches) {
            BatchResult.SkipReason rejected = origins.skipReason(batch);
            results.add(
                    rejected == null ? new BatchResult.Executed(execute(batch)) : new BatchResult.Skipped(rejected));
        }
        machine.end();
        return this;
    }

    Overlay state() {
        return state;
    }

    List<BatchResult> results() {
        return results;
    }

    DedupTable origins() {
        return origins;
    }

    MachineState machineState() {
        return machineRules.state();
    }

    Versions versions() {
        return machineRules.versions();
    }

    /** The logs that the entry may have appended to or deleted. */
    Set<String> changedLogs() {
        return logs.changed();
    }

    ClusterMetadata clusterMetadata() {
        return clusterMetadata;
    }

    /** Returns an authorizer that reflects the entry's changes to users and roles so far. */
    Access access() {
        return access;
    }

    List<Outcome> execute(Batch batch) {
        origins = origins.with(new DedupEntry(batch.origin(), batch.incarnation(), batch.nonce(), batch.sequence()));
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Command command : batch.commands()) {
            if (isLast.test(state)) {
                break;
            }
            outcomes.add(execute(command));
        }
        return outcomes;
    }

    private void fireTimers() {
        if (!AlarmRules.allowsTimers(clusterMetadata)) {
            return;
        }
        RestorePause hold = RestorePause.of(state.userData());
        if (!hold.expiry()) {
            expire(logs.expiries(), nowMillis, logs::expire);
        }
        expire(logs.sweeps(), nowMillis, logs::sweep);
        expire(
                machine.idempotencyKeys().expiries(),
                nowMillis + IdempotencyKeys.shorteningMillis(state.userData()),
                machine.idempotencyKeys()::expire);
        if (machineTimers.resolveNext()
                || hold.timers()
                || machineRules.obstacle() != null
                || !timers.mayBeDue(nowMillis)) {
            return;
        }
        if (hasSpace()) {
            timers.stopWaiting();
        }
        fire(
                timers,
                timers.dueWithoutSpace(nowMillis, TIMERS_PER_ENTRY_MAX),
                id -> machine.fire(id, hasSpace()),
                this::failed);
    }

    private void expire(Timers queue, long dueMillis, Consumer<Bytes> action) {
        if (queue.mayBeDue(dueMillis)) {
            fire(
                    queue,
                    queue.due(dueMillis, TIMERS_PER_ENTRY_MAX),
                    action,
                    (timer, outcome) -> LOG.warn("the expiry of {} failed: {}", timer.id(), outcome));
        }
    }

    private void failed(Timers.Timer timer, Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected && rejected.reason() == Reason.NO_SPACE) {
            timers.waitForSpace(timer);
        } else if (versions().hasV11()) {
            machineTimers.keepFailed(timer);
            LOG.warn(
                    "the timer {} failed and changed nothing; it is kept for a retry: {}",
                    timer.id(),
                    machine.failed(timer.id(), outcome));
        } else {
            LOG.warn(
                    "the timer {} failed, changed nothing and will not run again: {}",
                    timer.id(),
                    machine.failed(timer.id(), outcome));
        }
    }

    private void fire(
            Timers queue, List<Timers.Timer> due, Consumer<Bytes> action, BiConsumer<Timers.Timer, Outcome> onFailure) {
        for (Timers.Timer timer : due) {
            // Half of the entry's memory budget is reserved for the clients' commands.
            boolean full = budget.used() > budget.limit().bytes() / 2;
            if (full || isLast.test(state) || !fire(queue, timer, action, onFailure)) {
                break;
            }
        }
        queue.advance();
    }

    /** Returns false if the entry has too little budget left for the timer, which then stays due. */
    private boolean fire(
            Timers queue, Timers.Timer timer, Consumer<Bytes> action, BiConsumer<Timers.Timer, Outcome> onFailure) {
        if (!queue.take(timer)) {
            return true;
        }
        Outcome outcome = atomically(timer, () -> {
            action.accept(timer.id());
            return new Outcome.Published(state.revision());
        });
        if (outcome instanceof Outcome.Rejected rejected && rejected.reason() == Reason.ENTRY_FULL) {
            queue.restore(timer);
            return false;
        }
        if (!(outcome instanceof Outcome.Published)) {
            onFailure.accept(timer, outcome);
        }
        return true;
    }

    private Outcome execute(Command command) {
        user = command instanceof UserCommand userCommand ? userCommand.by().user() : "";
        tenant = command instanceof UserCommand userCommand && versions().hasV11()
                ? access.tenant(state, userCommand.by())
                : Tenant.ADMIN;
        usesReserve =
                !clusterMetadata.alarms().isEmpty() && versions().hasV11() && GrowthEstimate.isCursorCommit(command);
        return atomically(command, () -> runOnce(authorize(command)));
    }

    /** @param subject the command or timer whose type is logged if the step fails because of a bug */
    private Outcome atomically(Object subject, Supplier<Outcome> step) {
        savepoint = state.begin();
        budget.begin(tenant);
        try {
            return orAborted(step);
        } catch (CommandRefusedException rejection) {
            undo();
            return new Outcome.Rejected(state.revision(), rejection.reason());
        } catch (FaultException fault) {
            throw fault;
        } catch (RuntimeException e) {
            LOG.error(
                    "a {} failed, as it does on every peer; it was rolled back",
                    subject.getClass().getSimpleName(),
                    e);
            undo();
            return new Outcome.Rejected(state.revision(), Reason.INTERNAL);
        }
    }

    private Outcome orAborted(Supplier<Outcome> step) {
        try {
            return step.get();
        } catch (AbortException aborted) {
            undo();
            return aborted.outcome(state.revision());
        }
    }

    private void undo() {
        state.undoTo(savepoint);
        budget.undo();
    }

    /** Authorizes the command and returns it without its user wrapper. */
    private Command authorize(Command command) {
        Reason rejected = access.denial(state, command);
        if (rejected != null) {
            throw new CommandRefusedException(rejected);
        }
        return command instanceof UserCommand userCommand ? userCommand.command() : command;
    }

    /** Checks sessions before alarms, so that a retry gets the original outcome even if space has since run out. */
    private Outcome runOnce(Command command) {
        if (command instanceof SessionWrite once) {
            return sessions.write(once, user, () -> orAborted(() -> run(once.write())));
        }
        if (command instanceof OpenSession open) {
            return sessions.open(open, user, tenant);
        }
        return run(command);
    }

    private Outcome run(Command command) {
        Reason alarm = AlarmRules.rejection(clusterMetadata, command);
        if (alarm != null && !(alarm == Reason.NO_SPACE && usesReserve)) {
            throw new CommandRefusedException(alarm);
        }
        if (command instanceof Operation operation) {
            return runOperation(operation);
        }
        if (command instanceof Compact compact) {
            return keys.compact(compact);
        }
        if (command instanceof PublishMember member) {
            clusterMetadata = clusterMetadata.with(member);
            return new Outcome.Published(state.revision());
        }
        if (command instanceof PublishEntryLimit own) {
            EntryLimit.publish(state.meta(), clusterMetadata.configuration(), own);
            return new Outcome.Published(state.revision());
        }
        if (command instanceof ClusterCommand cluster) {
            return change(cluster);
        }
        if (command instanceof AuthCommand auth) {
            return change(auth);
        }
        if (command instanceof MachineCommand own) {
            return machine.apply(new Operation.Submit(own.body()), new MachineRunner.Origin(user, own.mayPut(), false));
        }
        if (command instanceof MachineControl control) {
            return control(control);
        }
        if (command instanceof Command.Upgrade upgrade) {
            return upgrade(upgrade);
        }
        if (command instanceof Command.RetainIdempotencyKeys retain) {
            machine.idempotencyKeys().retain(retain.millis());
            return new Outcome.Published(state.revision());
        }
        if (command instanceof Command.ReleaseHold) {
            RestorePause.NONE.save(state.userData());
            return new Outcome.Published(state.revision());
        }
        return command instanceof Command.Tick ? new Outcome.Published(state.revision()) : runLease(command);
    }

    private Outcome runOperation(Operation operation) {
        if (machineRules.state().fences(operation)) {
            throw new CommandRefusedException(Reason.MACHINE_SUSPENDED);
        }
        if (operation instanceof Operation.SubmitAll all) {
            return submitAll(all.commands());
        }
        if (operation instanceof Operation.Submit submit) {
            return submit(submit, false);
        }
        return operation instanceof Txn txn ? txn(txn) : operate(operation);
    }

    /** Ends before the first command that the entry has no budget left for, so that no later one overtakes it. */
    private Outcome submitAll(List<Operation.Submit> commands) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (Operation.Submit command : commands) {
            if (isLast.test(state)) {
                break;
            }
            Outcome outcome = atomically(command, () -> submit(command, false));
            if (outcome instanceof Outcome.Rejected rejected && endsBatch(rejected.reason())) {
                if (outcomes.isEmpty()) {
                    throw new CommandRefusedException(rejected.reason());
                }
                break;
            }
            outcomes.add(outcome);
        }
        return new Outcome.Submitted(state.revision(), outcomes);
    }

    private static boolean endsBatch(Reason reason) {
        return reason == Reason.ENTRY_FULL || reason == Reason.NO_STATE_MACHINE;
    }

    private Outcome change(ClusterCommand command) {
        ClusterRules done = ClusterRules.run(clusterMetadata, command, state.revision(), entryId.index(), nowMillis);
        clusterMetadata = done.clusterMetadata();
        return done.outcome();
    }

    private Outcome change(AuthCommand command) {

        Outcome outcome = AuthRules.run(state.meta(), command, state.revision(), budget::take);
        access = Access.of(state.meta(), versions());
        if (command instanceof AuthCommand.DeleteUser deleted
                && outcome instanceof Outcome.AuthChanged
                && versions().hasV11()) {
            machine.idempotencyKeys().forget(deleted.name(), nowMillis);
        }
        return outcome;
    }

    private Outcome upgrade(Command.Upgrade command) {
        int before = versions().machineVersion();
        machineRules.upgrade(command);
        access = Access.of(state.meta(), versions());
        if (versions().machineVersion() != before) {
            machineTimers.resolveFailed(false);
        }
        return new Outcome.Published(state.revision());
    }

    private Outcome control(MachineControl command) {
        Suspension before = machineRules.state().suspension();
        machineRules.run(command, budget);
        if (command instanceof MachineControl.ResolveFailedTimers resolve) {
            machineTimers.resolveFailed(resolve.discard());
        } else if (command instanceof MachineControl.ActivateCode) {
            machineTimers.resolveFailed(false);
        }
        if (command instanceof MachineControl.Resume && machineRules.state().agreedIndex() == entryId.index()) {
            // A full check may have noticed the same difference, which no longer exists.
            change(new ClusterCommand.SetAlarm(CheckStatus.DISPUTE, false));
            if (before != null && before.fence().equals(WriteSet.ALL)) {
                // The copies that were discarded may have given out sequence numbers that this one has not.
                Sequences.restore(state.userData(), nowMillis);
            }
        }
        return new Outcome.Published(state.revision());
    }

    private Outcome runLease(Command command) {
        LeaseRules leases = new LeaseRules(state, entryId, budget);
        if (command instanceof LeaseGrant grant) {
            return leases.grant(grant, tenant);
        }
        if (command instanceof LeaseRevoke revoke) {
            return leases.revoke(revoke);
        }
        if (command instanceof LeaseExpire expire) {
            return leases.expire(expire);
        }
        throw new FaultException("unsupported command or operation: " + command.getClass());
    }

    private Outcome txn(Txn txn) {
        TxnPlan plan = TxnPlan.of(state, txn, budget::examined);
        Reason reason = plan.rejection(state);
        if (reason != null) {
            throw new CommandRefusedException(reason);
        }
        return run(plan);
    }

    private Outcome run(TxnPlan plan) {
        List<Outcome> outcomes = new ArrayList<>(plan.operations().size());
        Iterator<TxnPlan> nested = plan.nested().iterator();
        for (Operation operation : plan.operations()) {
            // An operation takes only a few bytes in the entry, but nested transactions can hold 100,000 of them.
            budget.take(OPERATION_BYTES);
            outcomes.add(operation instanceof Txn ? run(nested.next()) : operate(operation));
        }
        return new Outcome.Txn(state.revision(), plan.succeeded(), outcomes);
    }

    private Outcome operate(Operation operation) {
        if (operation instanceof Put put) {
            return keys.put(put);
        }
        if (operation instanceof DeleteRange delete) {
            return keys.delete(delete);
        }
        if (operation instanceof Range range) {
            return keys.range(range);
        }
        if (operation instanceof Operation.LogWrite write) {
            return write(write);
        }
        if (operation instanceof Operation.CursorWrite write) {
            return logs.write(
                    write,
                    tenant,
                    access.mayWrite(state, tenant, write.cursor().logs().range()));
        }
        if (operation instanceof Operation.Submit submit) {
            return submit(submit, true);
        }
        throw new FaultException("unsupported command or operation: " + operation.getClass());
    }

    /** A retention may be set during a NOSPACE alarm, since it frees space, but must not create a log then. */
    private Outcome write(Operation.LogWrite write) {
        if (write instanceof Operation.Retain && !hasSpace() && !logs.exists(write.log())) {
            throw new CommandRefusedException(Reason.NO_SPACE);
        }
        return logs.write(write, user);
    }

    private Outcome submit(Operation.Submit submit, boolean inTransaction) {
        if (versions().machine() == null) {
            throw new CommandRefusedException(Reason.NO_STATE_MACHINE);
        }
        return machine.apply(submit, new MachineRunner.Origin(user, hasSpace(), inTransaction));
    }

    private boolean hasSpace() {
        return usesReserve || !clusterMetadata.alarmed(Alarm.Type.NOSPACE);
    }
}
