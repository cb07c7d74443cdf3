package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.CallId;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.Lease;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Versions;
import io.cairn.statemachine.command.AuthCommand;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.ClusterCommand;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Command.ApplicationCommand;
import io.cairn.statemachine.command.Command.Compact;
import io.cairn.statemachine.command.Command.LeaseExpire;
import io.cairn.statemachine.command.Command.LeaseGrant;
import io.cairn.statemachine.command.Command.LeaseRevoke;
import io.cairn.statemachine.command.Command.OpenSession;
import io.cairn.statemachine.command.Command.PublishEntryLimit;
import io.cairn.statemachine.command.Command.PublishMember;
import io.cairn.statemachine.command.Command.SessionWrite;
import io.cairn.statemachine.command.Command.UserCommand;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Operation.DeleteRange;
import io.cairn.statemachine.command.Operation.Put;
import io.cairn.statemachine.command.Operation.Range;
import io.cairn.statemachine.command.Operation.Txn;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.command.Outcome.Reason;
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
final class Execution {
    private static final Logger LOG = LoggerFactory.getLogger(Execution.class);

    /** Overhead of a change, including its map and list entries for the store and for leases. */
    private static final long CHANGE_BYTES = 256;

    /** Heap copies of a key: in the change, the history row and the lease row. */
    private static final long KEY_COPIES = 3;

    /** Overhead of an operation in a transaction: as decoded, its change and its outcome. */
    private static final long OPERATION_BYTES = 512;

    /** Overhead of a {@link KeyValue}, excluding key and value. */
    private static final long KEY_VALUE_BYTES = 128;

    /** The rest wait for the next entry, so that a backlog does not hold up the clients' commands. */
    private static final int TIMERS_PER_ENTRY_MAX = 1000;

    private final Overlay state;
    private final Position position;
    private final long nowMillis;
    private final EntryBudget budget;
    private final Logs logs;
    private final Timers timers;
    private final MachineRunner machine;
    private Membership membership;
    private Versions versions;
    private Access access;

    /** The start of the current command. */
    private Overlay.Savepoint savepoint;
    /** Who sent the current command; empty if unauthenticated. */
    private String user = "";

    /**
     * @param entry the metadata before the entry, with the entry's position and time
     * @param access reflects the users and roles before the entry
     * @param application runs application commands; null if there is none
     */
    Execution(
            Overlay state,
            StoreMetadata entry,
            Access access,
            EntryLimit limit,
            @Nullable StateMachine application,
            Consumer<CallId> calls) {
        this.state = state;
        this.position = entry.position();
        this.nowMillis = entry.timeMillis();
        this.membership = entry.membership();
        this.versions = entry.versions();
        this.access = access;
        this.savepoint = state.begin();
        this.budget = new EntryBudget(limit);
        this.logs = new Logs(state, nowMillis, budget::take);
        this.timers = new Timers(state.application(), ApplicationRows.MACHINE_TIMER, budget::take);
        this.machine = new MachineRunner(
                application,
                position.index(),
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

    Membership membership() {
        return membership;
    }

    /** Reflects the entry's changes to users and roles so far. */
    Access access() {
        return access;
    }

    /** @param lastRevision no command begins once the state has it */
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
     * Runs what is due at the entry's time. Call before its batches.
     *
     * @param lastRevision no timer fires once the state has it
     */
    void fireTimers(long lastRevision) {
        if (AlarmRules.allowsExpiry(membership)) {
            fire(logs.expiries(), logs::expire, lastRevision);
        }
        if (AlarmRules.allowsTimers(membership)) {
            fire(timers, id -> machine.fire(versions, id), lastRevision);
        }
    }

    private void fire(Timers queue, Consumer<Bytes> action, long lastRevision) {
        if (!queue.mayBeDue(nowMillis)) {
            return;
        }
        for (Timers.Timer timer : queue.due(nowMillis, TIMERS_PER_ENTRY_MAX)) {
            // Half of the budget is left to the clients.
            boolean full = budget.used() > budget.limit().bytes() / 2;
            if (full || state.revision() >= lastRevision || !fire(queue, timer, action)) {
                break;
            }
        }
        queue.advance();
    }

    /** Returns false if the entry has no space for the timer, which then stays due. */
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

    /** @param subject named in the log if the step has a bug */
    private Outcome atomically(Object subject, Supplier<Outcome> step) {
        savepoint = state.begin();
        budget.begin();
        try {
            return orAborted(step);
        } catch (RejectionException rejection) {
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

    private void take(KeyValue kv) {
        budget.take(KEY_VALUE_BYTES + kv.key().length() + kv.value().length());
    }

    static long changeOf(Bytes key) {
        return CHANGE_BYTES + KEY_COPIES * key.length();
    }

    /** Authorizes the command and returns it without its user wrapper. */
    private Command authorize(Command command) {
        Reason rejected = access.denial(state, command);
        if (rejected != null) {
            throw new RejectionException(rejected);
        }
        return command instanceof UserCommand userCommand ? userCommand.command() : command;
    }

    /** Checks sessions before alarms, so a logged retry gets the original outcome even if space has since run out. */
    private Outcome runOnce(Command command) {
        if (command instanceof SessionWrite once) {
            return new Sessions(state, budget::take).write(once.id(), user, () -> orAborted(() -> run(once.write())));
        }
        if (command instanceof OpenSession open) {
            return new Sessions(state, budget::take).open(open, user);
        }
        return run(command);
    }

    private Outcome run(Command command) {
        Reason alarm = AlarmRules.rejection(membership, command);
        if (alarm != null) {
            throw new RejectionException(alarm);
        }
        if (command instanceof Operation operation) {
            return operation instanceof Txn txn ? txn(txn) : operate(operation);
        }
        if (command instanceof Compact compact) {
            return compact(compact);
        }
        if (command instanceof PublishMember member) {
            membership = membership.with(member);
            return new Outcome.Published(state.revision());
        }
        if (command instanceof PublishEntryLimit own) {
            EntryLimit.publish(state.meta(), membership.configuration(), own);
            return new Outcome.Published(state.revision());
        }
        if (command instanceof ClusterCommand cluster) {
            ClusterRules done = ClusterRules.run(membership, cluster, state.revision(), position.index(), nowMillis);
            membership = done.membership();
            return done.outcome();
        }
        if (command instanceof AuthCommand auth) {
            Outcome outcome = AuthRules.run(state.meta(), auth, state.revision(), budget::take);
            access = Access.of(state.meta());
            return outcome;
        }
        if (command instanceof ApplicationCommand own) {
            return machine.apply(versions, user, own.body(), own.mayPut());
        }
        if (command instanceof Command.Upgrade upgrade) {
            versions = versions.raisedTo(upgrade.clusterVersion(), upgrade.machine());
            return new Outcome.Published(state.revision());
        }
        return command instanceof Command.Tick ? new Outcome.Published(state.revision()) : runLease(command);
    }

    private Outcome runLease(Command command) {
        if (command instanceof LeaseGrant grant) {
            return grant(grant);
        }
        if (command instanceof LeaseRevoke revoke) {
            return revoke(lease(revoke.id()));
        }
        if (command instanceof LeaseExpire expire) {
            return expire(expire);
        }
        throw new FaultException("unsupported command or operation: " + command.getClass());
    }

    private Outcome grant(LeaseGrant grant) {
        if (state.leases().get(grant.id()) != null) {
            throw new RejectionException(Reason.LEASE_EXISTS);
        }
        Lease lease = new Lease(grant.id(), grant.ttlSeconds(), position.index());
        state.leases().add(lease);
        return new Outcome.Granted(state.revision(), lease);
    }

    private Outcome expire(LeaseExpire expire) {
        if (expire.term() != position.term()) {
            throw new RejectionException(Reason.OLD_TERM);
        }
        Lease lease = lease(expire.id());
        if (lease.granted() != expire.granted()) {
            throw new RejectionException(Reason.LEASE_NOT_FOUND);
        }
        return revoke(lease);
    }

    private Lease lease(long id) {
        Lease lease = state.leases().get(id);
        if (lease == null) {
            throw new RejectionException(Reason.LEASE_NOT_FOUND);
        }
        return lease;
    }

    /** Never rejected for size, since the lease could then never be removed. */
    private Outcome revoke(Lease lease) {
        boolean all = state.leases().keys(lease.id(), key -> {
            if (budget.used() + changeOf(key) > budget.limit().leaseBytes()) {
                return false;
            }
            budget.take(changeOf(key));
            state.delete(key, lease.id());
            return true;
        });
        if (!all) {
            return new Outcome.Revoking(state.revision(), lease.id());
        }
        state.leases().remove(lease.id());
        return new Outcome.Revoked(state.revision(), lease.id());
    }

    private Outcome txn(Txn txn) {
        TxnPlan plan = TxnPlan.of(state, txn);
        Reason reason = plan.rejection(state);
        if (reason != null) {
            throw new RejectionException(reason);
        }
        return run(plan);
    }

    private Outcome run(TxnPlan plan) {
        List<Outcome> outcomes = new ArrayList<>(plan.operations().size());
        Iterator<TxnPlan> nested = plan.nested().iterator();
        for (Operation operation : plan.operations()) {
            // An operation takes a few bytes in the entry, and nested transactions hold a hundred thousand.
            budget.take(OPERATION_BYTES);
            outcomes.add(operation instanceof Txn ? run(nested.next()) : operate(operation));
        }
        return new Outcome.Txn(state.revision(), plan.succeeded(), outcomes);
    }

    private Outcome operate(Operation operation) {
        if (operation instanceof Put put) {
            return put(put);
        }
        if (operation instanceof DeleteRange delete) {
            return delete(delete);
        }
        if (operation instanceof Range range) {
            return Query.run(state, range, this::take);
        }
        if (operation instanceof Operation.LogWrite write) {
            return write(write);
        }
        if (operation instanceof Operation.Submit submit) {
            return submit(submit);
        }
        throw new FaultException("unsupported command or operation: " + operation.getClass());
    }

    /** A retention may be set without space, since that frees some, but it must not create a log then. */
    private Outcome write(Operation.LogWrite write) {
        if (write instanceof Operation.Retain && membership.alarmed(Alarm.Type.NOSPACE) && !logs.exists(write.log())) {
            throw new RejectionException(Reason.NO_SPACE);
        }
        return logs.write(write);
    }

    private Outcome submit(Operation.Submit submit) {
        if (versions.machine() == null) {
            throw new RejectionException(Reason.NO_STATE_MACHINE);
        }
        return machine.apply(versions, user, submit.body(), !membership.alarmed(Alarm.Type.NOSPACE));
    }

    private Outcome put(Put put) {
        if (put.lease() != 0 && state.leases().get(put.lease()) == null) {
            throw new RejectionException(Reason.LEASE_NOT_FOUND);
        }
        KeyValue previous = state.current(put.key(), put.prevKv() || put.ignoreValue());
        if (previous == null && (put.ignoreValue() || put.ignoreLease())) {
            throw new RejectionException(Reason.KEY_NOT_FOUND);
        }
        Bytes value = put.value();
        if (previous != null && put.ignoreValue()) {
            value = previous.value();
            // Held in the change and its row. A value carried by the command is already bounded by the entry's size.
            budget.take(2L * value.length());
        }
        if (previous != null && put.prevKv()) {
            take(previous);
        }
        long lease = previous != null && put.ignoreLease() ? previous.lease() : put.lease();
        state.put(put.key(), value, lease, previous);
        return new Outcome.Put(state.revision(), put.prevKv() ? previous : null);
    }

    private Outcome delete(DeleteRange delete) {
        List<KeyValue> previous = new ArrayList<>();
        long count = 0;
        if (delete.range().isSingle()) {
            KeyValue kv = state.current(delete.range().start(), delete.prevKv());
            if (kv != null) {
                delete(kv, delete.prevKv(), previous);
                count++;
            }
        } else {
            try (State.Cursor cursor = state.cursor(delete.range(), state.revision())) {
                while (cursor.next()) {
                    KeyValue kv = cursor.current(delete.prevKv());
                    budget.take(changeOf(kv.key()));
                    delete(kv, delete.prevKv(), previous);
                    count++;
                }
            }
        }
        return new Outcome.Deleted(state.revision(), count, previous);
    }

    private void delete(KeyValue kv, boolean kept, List<KeyValue> previous) {
        if (kept) {
            take(kv);
            previous.add(kv);
        }
        state.delete(kv.key(), kv.lease());
    }

    private Outcome compact(Compact compact) {
        if (compact.revision() <= state.compactedRevision()) {
            throw new RejectionException(Reason.COMPACTED);
        }
        if (compact.revision() > state.revision()) {
            throw new RejectionException(Reason.FUTURE_REVISION);
        }
        state.compact(compact.revision());
        return new Outcome.Compacted(state.revision());
    }
}
