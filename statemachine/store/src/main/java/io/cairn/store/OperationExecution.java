package io.cairn.store;

import io.cairn.store.command.Operation;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.engine.State;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.kv.TxnPlan;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.LogSelector;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs one command that is an {@link Operation}: a write of keys, logs or cursors, a command for the state machine, or
 * a transaction that combines them.
 */
record OperationExecution(EntryRules rules, AtomicSteps steps, Predicate<State> isLast, Sender sender) {
    /** The heap overhead of an operation in a transaction: the decoded operation, its change and its outcome. */
    private static final long OPERATION_BYTES = 512;

    Outcome run(Operation operation) {
        if (rules.machineRules().state().fences(operation)) {
            throw new CommandRejectedException(Reason.MACHINE_SUSPENDED);
        }
        if (operation instanceof Operation.SubmitAll all) {
            return submitAll(all.commands());
        }
        if (operation instanceof Operation.Submit submit) {
            return submit(submit, false);
        }
        return operation instanceof Txn txn ? txn(txn) : operate(operation);
    }

    /**
     * Runs the commands in order. Stops at the first command that exceeds the entry's remaining memory budget, so that
     * the commands after it do not run out of order.
     */
    private Outcome submitAll(List<Operation.Submit> commands) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (Operation.Submit command : commands) {
            if (isLast.test(rules.state())) {
                break;
            }
            Outcome outcome = steps.run(command, sender.tenant(), () -> submit(command, false));
            if (outcome instanceof Outcome.Rejected rejected && endsBatch(rejected.reason())) {
                if (outcomes.isEmpty()) {
                    throw new CommandRejectedException(rejected.reason());
                }
                break;
            }
            outcomes.add(outcome);
        }
        return new Outcome.Submitted(rules.state().revision(), outcomes);
    }

    private static boolean endsBatch(Reason reason) {
        return reason == Reason.ENTRY_FULL || reason == Reason.NO_STATE_MACHINE;
    }

    private Outcome txn(Txn txn) {
        TxnPlan plan = TxnPlan.of(rules.state(), txn, rules.budget()::examined);
        Reason reason = plan.rejection(rules.state());
        if (reason != null) {
            throw new CommandRejectedException(reason);
        }
        return run(plan);
    }

    private Outcome run(TxnPlan plan) {
        List<Outcome> outcomes = new ArrayList<>(plan.operations().size());
        Iterator<TxnPlan> nested = plan.nested().iterator();
        for (Operation operation : plan.operations()) {
            // An operation takes only a few bytes in the entry, but nested transactions can hold 100,000 of them.
            rules.budget().take(OPERATION_BYTES);
            outcomes.add(operation instanceof Txn ? run(nested.next()) : operate(operation));
        }
        return new Outcome.Txn(rules.state().revision(), plan.succeeded(), outcomes);
    }

    private Outcome operate(Operation operation) {
        if (operation instanceof Put put) {
            return rules.keys().put(put);
        }
        if (operation instanceof DeleteRange delete) {
            return rules.keys().delete(delete);
        }
        if (operation instanceof Range range) {
            return rules.keys().range(range);
        }
        if (operation instanceof Operation.LogWrite write) {
            return write(write);
        }
        if (operation instanceof Operation.CursorWrite write) {
            return write(write);
        }
        if (operation instanceof Operation.Submit submit) {
            return submit(submit, true);
        }
        throw new FaultException("unsupported command or operation: " + operation.getClass());
    }

    /**
     * Applies a write to a log. During a NOSPACE alarm, a client may still set the retention of an existing log,
     * because that can free space. Setting the retention of a missing log would create the log, and is rejected.
     */
    private Outcome write(Operation.LogWrite write) {
        if (write instanceof Operation.Retain
                && !sender.hasSpace()
                && !rules.logs().exists(write.log())) {
            throw new CommandRejectedException(Reason.NO_SPACE);
        }
        return rules.logs().write(write, sender.user(), this::mayWrite);
    }

    private Outcome write(Operation.CursorWrite write) {
        return rules.logs()
                .write(write, sender.tenant(), mayWrite(write.cursor().logs()));
    }

    private boolean mayWrite(LogSelector logs) {
        return sender.access().mayWrite(rules.state(), sender.tenant(), logs.range());
    }

    private Outcome submit(Operation.Submit submit, boolean inTransaction) {
        if (rules.machineRules().versions().machine() == null) {
            throw new CommandRejectedException(Reason.NO_STATE_MACHINE);
        }
        return rules.machine().apply(submit, new MachineRunner.Origin(sender.user(), sender.hasSpace(), inTransaction));
    }
}
