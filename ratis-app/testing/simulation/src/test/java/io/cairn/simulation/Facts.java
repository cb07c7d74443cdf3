package io.cairn.simulation;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.logs.LogView;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the store shows at one point. The model learns from it the choices that the store is free to make, which are the sequence
 * numbers and the moments at which due work is done, and checks each of them.
 *
 * @param appended the records after the previous facts, if they can be read yet
 */
record Facts(
        long timeMillis,
        long lastSequence,
        Map<String, Log> logs,
        Set<Long> delayed,
        Set<String> timers,
        Map<Bytes, Bytes> machineKeys,
        List<LogView.Cursor> cursors,
        List<LogView.LogRecord> appended) {
    record Log(long id, LogInfo info) {}

    static Facts of(LogView view, RowTable rows, long timeMillis, List<LogView.LogRecord> appended) {
        Map<String, Log> logs = new TreeMap<>();
        view.list(KeyRange.all(), info -> logs.put(info.name(), new Log(view.id(info.name()), info)) == null);
        Set<Long> delayed = new HashSet<>();
        if (view.delayedCount() > 0) {
            view.delayed(LogSelector.prefix(""), "", 0, append -> delayed.add(append.id()));
        }
        Set<String> timers = new HashSet<>();
        if (Timers.nextDue(rows, UserDataRows.MACHINE_TIMER) != Timers.NEVER) {
            Timers.visitDue(
                    rows,
                    UserDataRows.MACHINE_TIMER,
                    Timers.NEVER - 1,
                    timer -> timers.add(timer.id().text()));
        }
        Map<Bytes, Bytes> machineKeys = new TreeMap<>();
        new MachineRows(rows).keys().scan(KeyRange.all(), (key, value) -> machineKeys.put(key, value) == null);
        return new Facts(timeMillis, view.lastSequence(), logs, delayed, timers, machineKeys, view.cursors(), appended);
    }
}
