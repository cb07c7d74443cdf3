package io.cairn.store;

import io.cairn.store.cluster.ClusterOverlay;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.logs.LogRules;
import io.cairn.store.machine.CommandTransaction;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineRules;
import io.cairn.store.machine.MachineRunner;
import io.cairn.store.machine.MachineTimers;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.state.Overlay;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.users.AuthTable;
import io.cairn.store.users.UserRules;
import java.util.List;

/** The state of each feature, bound to the overlay and the memory budget of one entry. */
record EntryRules(
        Overlay state,
        EntryBudget budget,
        ClusterOverlay cluster,
        UserRules users,
        IdempotencyKeys idempotencyKeys,
        LogRules logs,
        MachineTimers machineTimers,
        MachineRules machineRules,
        MachineRunner machine) {
    static EntryRules of(Overlay state, Execution.Context entry, EntryAttempt<?> attempt) {
        StoreMetadata metadata = entry.metadata();
        TableOverlay userData = state.rows().userData();
        EntryBudget budget = new EntryBudget(entry.limit());
        MachineRules machineRules =
                new MachineRules(userData, metadata, metadata.checksum(), entry.machine(), entry.driver());
        IdempotencyKeys idempotencyKeys = new IdempotencyKeys(userData, budget::take);
        LogRules logs = new LogRules(
                state.rows(),
                state.keys()::revision,
                metadata.timeMillis(),
                entry.clockMillis(),
                machineRules::versions,
                budget);
        MachineTimers timers = new MachineTimers(userData, budget::take);
        CommandTransaction.Context transactions = new CommandTransaction.Context(
                state.keys(),
                new AuthTable(state.rows().meta()),
                userData,
                logs,
                timers,
                metadata.timeMillis(),
                budget::take);
        return new EntryRules(
                state,
                budget,
                new ClusterOverlay(metadata.clusterMetadata()),
                new UserRules(state.rows().meta(), entry.access(), machineRules::versions, budget::take),
                idempotencyKeys,
                logs,
                timers,
                machineRules,
                new MachineRunner(machineRules, attempt, transactions, idempotencyKeys, budget));
    }

    /** Returns the objects that commands may ask their {@code Scope} for. */
    List<Object> features() {
        return List.of(state.keys(), logs, idempotencyKeys, machineRules, machine, machineTimers, users, cluster);
    }
}
