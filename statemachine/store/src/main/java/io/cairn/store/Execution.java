package io.cairn.store;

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
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.command.Versions;
import io.cairn.store.command.WriteSet;
import io.cairn.store.engine.Overlay;
import io.cairn.store.engine.State;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.lease.LeaseRules;
import io.cairn.store.logs.Sequences;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.FaultException;
import io.cairn.store.timer.RestorePause;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Runs one entry against its {@link Overlay}, which holds the entry's pending changes. The timers that are due run
 * first, followed by each command of the entry's batches. Each command is atomic.
 */
final class Execution {
    private final Context entry;
    private final Overlay state;
    private final EntryRules rules;
    private final AtomicSteps steps;
    private final List<BatchResult> results = new ArrayList<>();
    private ClusterMetadata clusterMetadata;
    private DedupTable origins;
    private Access access;

    /**
     * The inputs of an entry other than the stored rows.
     *
     * @param metadata the metadata before the entry, but with the entry's ID and time
     * @param access the authorizer for the users and roles before the entry
     * @param isLast tests whether a replay has reached its target, after which no timer or command begins
     */
    record Context(
            StoreMetadata metadata,
            Access access,
            EntryLimit limit,
            MachineState machine,
            MachineDriver driver,
            Predicate<State> isLast) {}

    Execution(Overlay state, Context entry, EntryAttempt<?> attempt) {
        this.entry = entry;
        this.state = state;
        this.clusterMetadata = entry.metadata().clusterMetadata();
        this.origins = entry.metadata().origins();
        this.access = entry.access();
        this.rules = EntryRules.of(state, entry, attempt);
        this.steps = new AtomicSteps(state, rules.budget());
    }

    /** Fires the timers that are due, and then executes the batches that are not duplicates. */
    Execution run(List<Batch> batches, boolean timersDue) {
        rules.machine().begin();
        if (timersDue) {
            new TimerExecution(rules, steps, entry).fireDue(clusterMetadata);
        }
        for (Batch batch : batches) {
            BatchResult.SkipReason rejected = origins.skipReason(batch);
            results.add(
                    rejected == null ? new BatchResult.Executed(execute(batch)) : new BatchResult.Skipped(rejected));
        }
        rules.machine().end();
        return this;
    }

    Overlay state() {
        return state;
    }

    /** Returns the heap that the entry's changes and results retain. */
    long retainedBytes() {
        return rules.budget().used();
    }

    List<BatchResult> results() {
        return results;
    }

    DedupTable origins() {
        return origins;
    }

    MachineState machineState() {
        return rules.machineRules().state();
    }

    Versions versions() {
        return rules.machineRules().versions();
    }

    /** Returns the logs that the entry may have appended to or deleted. */
    Set<String> changedLogs() {
        return rules.logs().changed();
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
            if (entry.isLast().test(state)) {
                break;
            }
            outcomes.add(execute(command));
        }
        return outcomes;
    }

    private Outcome execute(Command command) {
        Sender sender = senderOf(command);
        return steps.run(command, sender.tenant(), () -> runOnce(authorize(command), sender));
    }

    private Sender senderOf(Command command) {
        boolean hasSpace = !clusterMetadata.alarmed(Alarm.Type.NOSPACE)
                || (versions().hasV11() && GrowthEstimate.isCursorCommit(command));
        if (!(command instanceof UserCommand userCommand)) {
            return new Sender("", Tenant.ADMIN, access, hasSpace);
        }
        Tenant tenant = versions().hasV11() ? access.tenant(state, userCommand.by()) : Tenant.ADMIN;
        return new Sender(userCommand.by().user(), tenant, access, hasSpace);
    }

    /** Authorizes the command and returns it without its user wrapper. */
    private Command authorize(Command command) {
        Reason rejected = access.denial(state, command);
        if (rejected != null) {
            throw new CommandRejectedException(rejected);
        }
        return command instanceof UserCommand userCommand ? userCommand.command() : command;
    }

    /**
     * Runs a command, unless its session shows that it has already run. Sessions are checked before alarms, so that a
     * retry gets the original outcome even if space has since run out.
     */
    private Outcome runOnce(Command command, Sender sender) {
        if (command instanceof SessionWrite once) {
            return rules.sessions().write(once, sender.user(), () -> steps.orAborted(() -> run(once.write(), sender)));
        }
        if (command instanceof OpenSession open) {
            return rules.sessions().open(open, sender.user(), sender.tenant());
        }
        return run(command, sender);
    }

    private Outcome run(Command command, Sender sender) {
        Reason alarm = AlarmRules.rejection(clusterMetadata, command);
        if (alarm != null && !(alarm == Reason.NO_SPACE && sender.hasSpace())) {
            throw new CommandRejectedException(alarm);
        }
        if (command instanceof Operation operation) {
            return new OperationExecution(rules, steps, entry.isLast(), sender).run(operation);
        }
        if (command instanceof Compact compact) {
            return rules.keys().compact(compact);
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
            return rules.machine()
                    .apply(
                            new Operation.Submit(own.body()),
                            new MachineRunner.Origin(sender.user(), own.mayPut(), false));
        }
        if (command instanceof MachineControl control) {
            return control(control);
        }
        if (command instanceof Command.Upgrade upgrade) {
            return upgrade(upgrade);
        }
        if (command instanceof Command.RetainIdempotencyKeys retain) {
            rules.machine().idempotencyKeys().retain(retain.millis());
            return new Outcome.Published(state.revision());
        }
        if (command instanceof Command.ReleaseHold) {
            RestorePause.NONE.save(state.userData());
            return new Outcome.Published(state.revision());
        }
        return command instanceof Command.Tick
                ? new Outcome.Published(state.revision())
                : runLease(command, sender.tenant());
    }

    private Outcome change(ClusterCommand command) {
        ClusterRules done = ClusterRules.run(
                clusterMetadata,
                command,
                state.revision(),
                entry.metadata().lastEntry().index(),
                entry.metadata().timeMillis());
        clusterMetadata = done.clusterMetadata();
        return done.outcome();
    }

    private Outcome change(AuthCommand command) {
        Outcome outcome = AuthRules.run(state.meta(), command, state.revision(), rules.budget()::take);
        access = Access.of(state.meta(), versions());
        if (command instanceof AuthCommand.DeleteUser deleted
                && outcome instanceof Outcome.AuthChanged
                && versions().hasV11()) {
            rules.machine()
                    .idempotencyKeys()
                    .forget(deleted.name(), entry.metadata().timeMillis());
        }
        return outcome;
    }

    private Outcome upgrade(Command.Upgrade command) {
        int before = versions().machineVersion();
        rules.machineRules().upgrade(command);
        access = Access.of(state.meta(), versions());
        if (versions().machineVersion() != before) {
            rules.machineTimers().resolveFailed(false);
        }
        return new Outcome.Published(state.revision());
    }

    private Outcome control(MachineControl command) {
        Suspension before = rules.machineRules().state().suspension();
        rules.machineRules().run(command, rules.budget());
        if (command instanceof MachineControl.ResolveFailedTimers resolve) {
            rules.machineTimers().resolveFailed(resolve.discard());
        } else if (command instanceof MachineControl.ActivateCode) {
            rules.machineTimers().resolveFailed(false);
        }
        if (command instanceof MachineControl.Resume
                && rules.machineRules().state().agreedIndex()
                        == entry.metadata().lastEntry().index()) {
            // A full corruption check may have raised an alarm for the same divergence, which is now resolved.
            change(new ClusterCommand.SetAlarm(CheckStatus.DISPUTE, false));
            if (before != null && before.fence().equals(WriteSet.ALL)) {
                // The operator has chosen one peer's copy of the data. Skip the sequence numbers that the discarded
                // copies may have allocated.
                Sequences.restore(state.userData(), entry.metadata().timeMillis());
            }
        }
        return new Outcome.Published(state.revision());
    }

    private Outcome runLease(Command command, Tenant tenant) {
        LeaseRules leases = new LeaseRules(state, entry.metadata().lastEntry(), rules.budget());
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
}
