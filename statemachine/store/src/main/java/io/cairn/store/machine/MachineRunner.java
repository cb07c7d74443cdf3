package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Versions;
import io.cairn.store.entry.CommandRefusedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.CallId;
import io.cairn.store.model.FaultException;
import io.cairn.store.row.TableOverlay;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the state machine's commands and timers in one entry. Failures are thrown as by {@link MachineCall#run}. */
public final class MachineRunner {
    private final @Nullable StateMachine machine;
    private final CommandTransaction.Context entry;
    private final EntryBudget budget;
    private final long index;
    private final Consumer<CallId> calls;
    private int called;

    /** @param machine null if this peer has none */
    public MachineRunner(
            @Nullable StateMachine machine,
            long index,
            Consumer<CallId> calls,
            CommandTransaction.Context entry,
            EntryBudget budget) {
        this.machine = machine;
        this.index = index;
        this.calls = calls;
        this.entry = entry;
        this.budget = budget;
    }

    /** @param mayGrow false to reject the command if it needs space */
    public Outcome apply(Versions versions, String user, Bytes command, boolean mayGrow) {
        Bytes result = run(versions, user, mayGrow, (own, transaction) -> own.apply(command, transaction));
        return new Outcome.MachineResult(entry.state().revision(), result);
    }

    public void fire(Versions versions, Bytes timer) {
        run(versions, "", true, (own, transaction) -> {
            own.onTimer(timer, transaction);
            return Bytes.EMPTY;
        });
    }

    private Bytes run(
            Versions versions, String user, boolean mayGrow, BiFunction<StateMachine, Transaction, Bytes> method) {
        StateMachine own = require(versions);
        calls.accept(new CallId(index, ++called));
        MachineCall call = new MachineCall();
        CommandTransaction transaction = new CommandTransaction(entry, versions, user, call);
        try (TableOverlay.Step changes = entry.state().userData().step()) {
            Bytes result = call.run(() -> method.apply(own, transaction));
            budget.take(result.length());
            // Replacing or deleting the machine's own data needs no space, since it has no history.
            if (!mayGrow && (transaction.putsSharedKey() || changes.growth() > 0)) {
                throw new CommandRefusedException(Outcome.Reason.NO_SPACE);
            }
            transaction.commit();
            return result;
        }
    }

    private StateMachine require(Versions versions) {
        String mismatch = versions.mismatchWith(machine);
        if (mismatch != null) {
            throw new FaultException(mismatch);
        }
        if (machine == null) {
            throw new FaultException(
                    "the Raft log has a command for a state machine, and this peer was started without its state machine");
        }
        return machine;
    }
}
