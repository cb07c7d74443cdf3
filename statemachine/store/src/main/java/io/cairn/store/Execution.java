package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.auth.Access;
import io.cairn.store.auth.AuthRules;
import io.cairn.store.cluster.AlarmRules;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterRules;
import io.cairn.store.command.AuthCommand;
import io.cairn.store.command.Batch;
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
import io.cairn.store.command.Operation;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.Overlay;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.CommandRefusedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.kv.KvRules;
import io.cairn.store.kv.TxnPlan;
import io.cairn.store.lease.LeaseRules;
import io.cairn.store.logs.Logs;
import io.cairn.store.machine.CommandTransaction;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CallId;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.session.RecentRejections;
import io.cairn.store.session.Sessions;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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
    private final Logs logs;
    private final Timers timers;
    private final MachineRunner machine;
    private ClusterMetadata clusterMetadata;
    private Versions versions;
    private Access access;

    /** The savepoint at the start of the current command. */
    private Overlay.Savepoint savepoint;
    /** The user who sent the current command; empty if unauthenticated. */
    private String user = "";

    /**
     * @param entry the metadata before the entry, but with the entry's ID and time
     * @param access the authorizer for the users and roles before the entry
     * @param stateMachine the state machine that runs application commands; null if there is none
     */
    Execution(
            Overlay state,
            StoreMetadata entry,
            Access access,
            EntryLimit limit,
            @Nullable StateMachine stateMachine,
            Consumer<CallId> calls,
            RecentRejections rejections) {
        this.state = state;
        this.entryId = entry.lastEntry();
        this.nowMillis = entry.timeMillis();
        this.clusterMetadata = entry.clusterMetadata();
        this.versions = entry.versions();
        this.access = access;
        this.savepoint = state.begin();
        this.budget = new EntryBudget(limit);
        this.keys = new KvRules(state, budget);
        this.sessions = new Sessions(state, budget::take, rejections);
        this.logs = new Logs(state, nowMillis, budget::take);
        this.timers = new Timers(state.userData(), UserDataRows.MACHINE_TIMER, budget::take);
        this.machine = new MachineRunner(
                stateMachine,
                entryId.index(),
                calls,
                new CommandTransaction.Context(state, logs, timers, nowMillis, budget::take),
                budget);
    }

    Versions versions() {
        return versions;
    }

    /** The logs that the entry may have appended to. */
    Set<String> appended() {
        return logs.appended();
    }

    ClusterMetadata clusterMetadata() {
        return clusterMetadata;
    }

    /** Returns an authorizer that reflects the entry's changes to users and roles so far. */
    Access access() {
        return access;
    }

    /** @param lastRevision the revision at which to stop; no command begins once the state has reached it */
    List<Outcome> execute(Batch batch, long lastRevision) {
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Command command : batch.commands()) {
            if (state.revision() >= lastRevision) {
                break;
            }
            outcomes.add(execute(command));
        }
        return outcomes;
    }

    /**
     * Fires the timers and record expiries that are due at the entry's time. Call before executing the entry's batches.
     *
     * @param lastRevision the revision at which to stop; no timer fires once the state has reached it
     */
    void fireTimers(long lastRevision) {
        if (AlarmRules.allowsExpiry(clusterMetadata)) {
            fire(logs.expiries(), logs::expire, lastRevision);
        }
        if (AlarmRules.allowsTimers(clusterMetadata)) {
            fire(timers, id -> machine.fire(versions, id), lastRevision);
        }
    }

    private void fire(Timers queue, Consumer<Bytes> action, long lastRevision) {
        if (!queue.mayBeDue(nowMillis)) {
            return;
        }
        for (Timers.Timer timer : queue.due(nowMillis, TIMERS_PER_ENTRY_MAX)) {
            // Half of the entry's memory budget is reserved for the clients' commands.
            boolean full = budget.used() > budget.limit().bytes() / 2;
            if (full || state.revision() >= lastRevision || !fire(queue, timer, action)) {
                break;
            }
        }
        queue.advance();
    }

    /** Returns false if the entry has too little budget left for the timer, which then stays due. */
    private boolean fire(Timers queue, Timers.Timer timer, Consumer<Bytes> action) {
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
            LOG.warn("the timer {} failed, changed nothing and will not run again: {}", timer.id(), outcome);
        }
        return true;
    }

    private Outcome execute(Command command) {
        user = command instanceof UserCommand userCommand ? userCommand.by().user() : "";
        return atomically(command, () -> runOnce(authorize(command)));
    }

    /** @param subject the command or timer whose type is logged if the step fails because of a bug */
    private Outcome atomically(Object subject, Supplier<Outcome> step) {
        savepoint = state.begin();
        budget.begin();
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
            return sessions.write(once.id(), user, () -> orAborted(() -> run(once.write())));
        }
        if (command instanceof OpenSession open) {
            return sessions.open(open, user);
        }
        return run(command);
    }

    private Outcome run(Command command) {
        Reason alarm = AlarmRules.rejection(clusterMetadata, command);
        if (alarm != null) {
            throw new CommandRefusedException(alarm);
        }
        if (command instanceof Operation operation) {
            return operation instanceof Txn txn ? txn(txn) : operate(operation);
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
            ClusterRules done =
                    ClusterRules.run(clusterMetadata, cluster, state.revision(), entryId.index(), nowMillis);
            clusterMetadata = done.clusterMetadata();
            return done.outcome();
        }
        if (command instanceof AuthCommand auth) {
            Outcome outcome = AuthRules.run(state.meta(), auth, state.revision(), budget::take);
            access = Access.of(state.meta());
            return outcome;
        }
        if (command instanceof MachineCommand own) {
            return machine.apply(versions, user, own.body(), own.mayPut());
        }
        if (command instanceof Command.Upgrade upgrade) {
            versions = versions.raisedTo(upgrade.clusterVersion(), upgrade.machine());
            return new Outcome.Published(state.revision());
        }
        return command instanceof Command.Tick ? new Outcome.Published(state.revision()) : runLease(command);
    }

    private Outcome runLease(Command command) {
        LeaseRules leases = new LeaseRules(state, entryId, budget);
        if (command instanceof LeaseGrant grant) {
            return leases.grant(grant);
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
        TxnPlan plan = TxnPlan.of(state, txn);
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
        if (operation instanceof Operation.Submit submit) {
            return submit(submit);
        }
        throw new FaultException("unsupported command or operation: " + operation.getClass());
    }

    /** A retention may be set during a NOSPACE alarm, since it frees space, but must not create a log then. */
    private Outcome write(Operation.LogWrite write) {
        if (write instanceof Operation.Retain
                && clusterMetadata.alarmed(Alarm.Type.NOSPACE)
                && !logs.exists(write.log())) {
            throw new CommandRefusedException(Reason.NO_SPACE);
        }
        return logs.write(write);
    }

    private Outcome submit(Operation.Submit submit) {
        if (versions.machine() == null) {
            throw new CommandRefusedException(Reason.NO_STATE_MACHINE);
        }
        return machine.apply(versions, user, submit.body(), !clusterMetadata.alarmed(Alarm.Type.NOSPACE));
    }
}
