package io.cairn.store;

import io.cairn.store.engine.Overlay;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.kv.KvRules;
import io.cairn.store.logs.LogRules;
import io.cairn.store.machine.CommandTransaction;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineRules;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.session.Sessions;
import io.cairn.store.timer.MachineTimers;

/** The rules for each kind of data, bound to the overlay and the memory budget of one entry. */
record EntryRules(
        Overlay state,
        EntryBudget budget,
        KvRules keys,
        Sessions sessions,
        LogRules logs,
        MachineTimers machineTimers,
        MachineRules machineRules,
        MachineRunner machine) {

    static EntryRules of(Overlay state, Execution.Context entry, EntryAttempt<?> attempt) {
        long nowMillis = entry.metadata().timeMillis();
        EntryBudget budget = new EntryBudget(entry.limit());
        MachineRules machineRules = new MachineRules(state, entry.metadata(), entry.machine(), entry.driver());
        LogRules logs = new LogRules(state, nowMillis, machineRules::versions, budget::take);
        MachineTimers timers = new MachineTimers(state.userData(), budget::take);
        CommandTransaction.Context transactions =
                new CommandTransaction.Context(state, logs, timers, nowMillis, budget::take);
        return new EntryRules(
                state,
                budget,
                new KvRules(state, budget),
                new Sessions(state, budget::take),
                logs,
                timers,
                machineRules,
                new MachineRunner(machineRules, attempt, transactions, budget));
    }
}
