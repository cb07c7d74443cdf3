package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.Lease;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.StateMachine;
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

    private final Overlay state;
    private final Position position;
    private final EntryLimit limit;
    private final @Nullable StateMachine application;
    private Membership membership;
    private Access access;
    /** Heap charged by all commands so far. */
    private long bytes;
    /** Heap charged before the current command. */
    private long bytesBefore;

    /**
     * @param access reflects the users and roles before the entry
     * @param position of the entry
     * @param application runs application commands; null if there is none
     */
    Execution(
            Overlay state,
            Membership membership,
            Access access,
            Position position,
            EntryLimit limit,
            @Nullable StateMachine application) {
        this.state = state;
        this.position = position;
        this.limit = limit;
        this.application = application;
        this.membership = membership;
        this.access = access;
    }

    Membership membership() {
        return membership;
    }

    /** Reflects the entry's changes to users and roles so far. */
    Access access() {
        return access;
    }

    List<Outcome> execute(Batch batch) {
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Command command : batch.commands()) {
            outcomes.add(execute(command));
        }
        return outcomes;
    }

    private Outcome execute(Command command) {
        Overlay.Savepoint savepoint = state.begin();
        bytesBefore = bytes;
        try {
            return runAs(
                    command instanceof UserCommand userCommand
                            ? userCommand.by().user()
                            : "",
                    authorize(command));
        } catch (RejectionException rejection) {
            undoTo(savepoint);
            return new Outcome.Rejected(state.revision(), rejection.reason());
        } catch (FaultException fault) {
            throw fault;
        } catch (RuntimeException e) {
            LOG.error(
                    "a {} failed, as it does on every peer; it was rolled back",
                    command.getClass().getSimpleName(),
                    e);
            undoTo(savepoint);
            return new Outcome.Rejected(state.revision(), Reason.INTERNAL);
        }
    }

    private void undoTo(Overlay.Savepoint savepoint) {
        state.undoTo(savepoint);
        bytes = bytesBefore;
    }

    /** Charges the heap budget. Call before retaining memory until the end of the entry. */
    private void take(long more) {
        if (bytes + more > limit.bytes()) {
            throw new RejectionException(
                    bytes + more - bytesBefore > limit.bytes() ? Reason.TOO_LARGE : Reason.ENTRY_FULL);
        }
        bytes += more;
    }

    /** Charges what earlier builds did not; see {@link EntryLimit#published}. */
    private void takeIfPublished(long more) {
        if (limit.published()) {
            take(more);
        }
    }

    private void take(KeyValue kv) {
        take(KEY_VALUE_BYTES + kv.key().length() + kv.value().length());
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
    private Outcome runAs(String user, Command command) {
        if (command instanceof SessionWrite sessionWrite) {
            return new Sessions(state, this::take).write(sessionWrite.id(), user, () -> run(sessionWrite.write()));
        }
        if (command instanceof OpenSession open) {
            return new Sessions(state, this::take).open(open, user);
        }
        return run(command);
    }

    private Outcome run(Command command) {
        Reason alarm = AlarmRules.rejection(membership, command);
        if (alarm != null) {
            throw new RejectionException(alarm);
        }
        if (command instanceof Put put) {
            return put(put);
        }
        if (command instanceof Txn txn) {
            return txn(txn);
        }
        if (command instanceof DeleteRange delete) {
            return delete(delete);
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
            ClusterRules done = ClusterRules.run(membership, cluster, state.revision());
            membership = done.membership();
            return done.outcome();
        }
        if (command instanceof AuthCommand auth) {
            Outcome outcome = AuthRules.run(state.meta(), auth, state.revision(), this::take);
            access = Access.of(state.meta());
            return outcome;
        }
        if (command instanceof ApplicationCommand own) {
            return runApplication(own);
        }
        return runLease(command);
    }

    private Outcome runApplication(ApplicationCommand command) {
        if (application == null) {
            throw new FaultException(
                    "the log has a command of an embedding program, and this peer was started without its state"
                            + " machine");
        }
        CommandTransaction transaction = new CommandTransaction(state, this::take, limit.published());
        Outcome outcome = transaction.run(application, command.body());
        if (outcome instanceof Outcome.ApplicationResult applied) {
            takeIfPublished(applied.result().length());
            if (!command.mayPut() && transaction.puts()) {
                throw new RejectionException(Reason.NO_SPACE);
            }
            transaction.commit();
            return new Outcome.ApplicationResult(state.revision(), applied.result());
        }
        bytes = bytesBefore;
        return outcome;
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
            if (bytes + changeOf(key) > limit.leaseBytes()) {
                return false;
            }
            take(changeOf(key));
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
            takeIfPublished(OPERATION_BYTES);
            outcomes.add(operation instanceof Txn ? run(nested.next()) : run(operation));
        }
        return new Outcome.Txn(state.revision(), plan.succeeded(), outcomes);
    }

    private Outcome run(Operation operation) {
        if (operation instanceof Put put) {
            return put(put);
        }
        if (operation instanceof DeleteRange delete) {
            return delete(delete);
        }
        if (operation instanceof Range range) {
            return Query.run(state, range, this::take);
        }
        throw new FaultException("unsupported command or operation: " + operation.getClass());
    }

    private Outcome put(Put put) {
        if (put.lease() != 0 && state.leases().get(put.lease()) == null) {
            throw new RejectionException(Reason.LEASE_NOT_FOUND);
        }
        KeyValue previous = state.get(put.key(), state.revision());
        if (previous == null && (put.ignoreValue() || put.ignoreLease())) {
            throw new RejectionException(Reason.KEY_NOT_FOUND);
        }
        Bytes value = put.value();
        if (previous != null && put.ignoreValue()) {
            value = previous.value();
            // Held in the change and its row. A value carried by the command is already bounded by the entry's size.
            take(2L * value.length());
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
            KeyValue kv = state.get(delete.range().start(), state.revision());
            if (kv != null) {
                delete(kv, delete.prevKv(), previous);
                count++;
            }
        } else {
            try (State.Cursor cursor = state.cursor(delete.range(), state.revision())) {
                while (cursor.next()) {
                    KeyValue kv = cursor.keyValue();
                    take(changeOf(kv.key()));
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
