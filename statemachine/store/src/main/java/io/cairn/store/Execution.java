package io.cairn.store;

import io.cairn.store.cluster.AlarmRules;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequestId;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Sender;
import io.cairn.store.command.Terms;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.Versions;
import io.cairn.store.sessions.Sessions;
import io.cairn.store.state.Overlay;
import io.cairn.store.state.State;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.users.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one entry against its {@link Overlay}, which holds the entry's pending changes. The timers that are due run
 * first, followed by each command of the entry's batches. Each command is atomic.
 */
final class Execution {
    private final Context entry;
    private final Overlay state;
    private final EntryRules rules;
    private final List<Object> features;
    private final AtomicSteps steps;
    private final @Nullable StepTrace trace;
    private final List<BatchResult> results = new ArrayList<>();

    private DedupTable origins;

    /**
     * The inputs of an entry other than the stored rows.
     *
     * @param metadata the metadata before the entry, but with the entry's ID and time
     * @param clockMillis the entry's own timestamp, which is behind its time while the clocks are set back
     * @param access the authorizer for the users and roles before the entry
     * @param isLast tests whether a replay has reached its target, after which no timer or command begins
     * @param traces whether to collect the {@link #steps}
     */
    record Context(
            StoreMetadata metadata,
            long clockMillis,
            Access access,
            EntryLimit limit,
            MachineState machine,
            MachineDriver driver,
            Predicate<State> isLast,
            boolean traces) {}

    Execution(Overlay state, Context entry, EntryAttempt<?> attempt) {
        this.entry = entry;
        this.state = state;

        this.origins = entry.metadata().origins();

        this.rules = EntryRules.of(state, entry, attempt);
        this.features = rules.features();
        this.trace = entry.traces() ? new StepTrace(state) : null;
        this.steps = new AtomicSteps(rules, trace);
    }

    /** Fires the timers that are due, and then executes the batches that are not duplicates. */
    Execution run(List<Batch> batches, boolean timersDue) {
        rules.machine().begin();
        if (timersDue) {
            new TimerExecution(rules, steps, entry).fireDue(clusterMetadata());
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

    List<AppliedStep> steps() {
        return trace == null ? List.of() : trace.steps();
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
        return rules.cluster().metadata();
    }

    /** Returns an authorizer that reflects the entry's changes to users and roles so far. */
    Access access() {
        return rules.users().access();
    }

    List<Outcome> execute(Batch batch) {
        origins = origins.with(new DedupEntry(batch.origin(), batch.incarnation(), batch.nonce(), batch.sequence()));
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Envelope sent : batch.commands()) {
            if (entry.isLast().test(state.state())) {
                break;
            }
            outcomes.add(execute(sent));
        }
        return outcomes;
    }

    private Outcome execute(Envelope sent) {
        Terms terms = sent.command().terms();
        if (trace != null) {
            trace.sentBy(sent.user());
        }
        Scope scope = new CommandScope(
                entry,
                rules,
                features,
                steps,
                senderOf(sent, terms),
                permission -> {
                    authorize(sent, permission);
                    checkFence(permission);
                },
                false);
        return steps.run(sent.command(), scope.sender().tenant(), () -> {
            authorize(sent, terms.permission());
            return runOnce(sent.command(), sent.id(), terms, scope);
        });
    }

    private Sender senderOf(Envelope sent, Terms terms) {
        Access access = access();
        Tenant tenant =
                sent.by() != null && versions().hasV11() ? access.tenant(state.rows(), sent.by()) : Tenant.ADMIN;
        return new Sender(
                sent.user(),
                tenant,
                range -> access.mayWrite(state.rows(), tenant, range),
                AlarmRules.hasSpace(clusterMetadata(), terms, versions()));
    }

    /**
     * Runs a command, unless its session shows that it has already run. Sessions are checked before alarms, so that a
     * retry gets the original outcome even if space has since run out.
     */
    private Outcome runOnce(Command command, @Nullable RequestId id, Terms terms, Scope scope) {
        if (id == null || !(command instanceof Operation write)) {
            return run(command, terms, scope);
        }
        if (trace != null) {
            trace.isRepetition();
        }
        return new Sessions(scope).write(id, write, () -> {
            if (trace != null) {
                trace.begins();
            }
            return steps.orAborted(() -> run(command, terms, scope));
        });
    }

    private Outcome run(Command command, Terms terms, Scope scope) {
        AlarmRules.check(clusterMetadata(), terms, scope.sender().hasSpace());
        checkFence(terms.permission());
        return command.apply(scope);
    }

    private void authorize(Envelope sent, RequiredPermission permission) {
        Reason denied = access().denial(state.rows(), sent.by(), permission);
        if (denied != null) {
            throw new CommandRejectedException(denied);
        }
    }

    private void checkFence(RequiredPermission permission) {
        CommandRejectedException.require(!machineState().fences(permission), Reason.MACHINE_SUSPENDED);
    }
}
