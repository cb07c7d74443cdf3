package io.cairn.store;

import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.keys.KeyOverlay;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Tenant;
import io.cairn.store.state.Overlay;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the commands and timers of one entry so that each either takes full effect or changes nothing. */
final class AtomicSteps {
    private static final Logger LOG = LoggerFactory.getLogger(AtomicSteps.class);

    private final Overlay state;
    private final EntryBudget budget;
    private final MachineRunner machine;
    private final @Nullable StepTrace trace;

    /** The state at the start of the current step. */
    private KeyOverlay.Savepoint savepoint;

    /** @param trace null unless a tool wants to see the steps */
    AtomicSteps(EntryRules rules, @Nullable StepTrace trace) {
        this.state = rules.state();
        this.budget = rules.budget();
        this.machine = rules.machine();
        this.trace = trace;
        this.savepoint = state.begin();
    }

    /**
     * Runs a step, and rolls it back if it is rejected or fails.
     *
     * @param subject the command or timer, whose type is logged if the step fails because of a bug
     * @param tenant the tenant whose share of the entry's memory budget the step uses
     */
    Outcome run(Object subject, Tenant tenant, Supplier<Outcome> step) {
        savepoint = state.begin();
        budget.begin(tenant);
        if (trace != null) {
            trace.begins();
        }
        Outcome outcome = orRolledBack(subject, step);
        machine.settle(outcome);
        if (trace != null) {
            trace.ended(subject, outcome, savepoint);
        }
        return outcome;
    }

    private Outcome orRolledBack(Object subject, Supplier<Outcome> step) {
        try {
            return orAborted(step);
        } catch (CommandRejectedException rejection) {
            undo();
            return new Outcome.Rejected(state.keys().revision(), rejection.reason());
        } catch (FaultException fault) {
            throw fault;
        } catch (UncheckedIOException e) {
            // The other peers apply the step, so this peer would diverge if it rejected the step.
            throw new FaultException("cannot read the store: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            LOG.error(
                    "a {} failed because of a bug that affects every peer, and was rolled back",
                    subject.getClass().getSimpleName(),
                    e);
            undo();
            return new Outcome.Rejected(state.keys().revision(), Reason.INTERNAL);
        }
    }

    /** Runs a part of the current step. If the part aborts, the step is rolled back and the outcome describes the abort. */
    Outcome orAborted(Supplier<Outcome> step) {
        try {
            return step.get();
        } catch (AbortException aborted) {
            undo();
            return aborted.outcome(state.keys().revision());
        }
    }

    private void undo() {
        state.undoTo(savepoint);
        budget.undo();
    }
}
