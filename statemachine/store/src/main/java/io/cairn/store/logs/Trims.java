package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.entry.AbortException;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.Versions;
import io.cairn.store.row.UserDataRows;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Removes records and logs, and tells the cursors and readers that miss them. The caller decides whether that is allowed. */
record Trims(
        LogRows rows,
        Chunks chunks,
        CursorRules cursors,
        long nowMillis,
        Supplier<Versions> versions,
        Set<String> changed) {
    /**
     * Trims a log and returns its new head, which the caller must save.
     *
     * @param before the new first position, which is after the log's first position and at most its next position
     */
    LogHead trim(LogHead log, long before) {
        List<CursorRules.Progress> progress = cursors.progress(log.name(), () -> sequenceBefore(log, before));
        cursors.endSkips(log.name(), () -> sequenceBefore(log, before), progress);
        Chunks.Cut cut = chunks.remove(log, before);
        LogRemoval trim =
                new LogRemoval(cut.through(), new LogGap(LogGap.Kind.TRIMMED, log.name(), before), timeOf(cut));
        cursors.removed(trim, progress);
        if (before == log.next() && log.retention().deletesEmptyLog()) {
            rows.timers(UserDataRows.LOG_EXPIRY).schedule(Bytes.utf8(log.name()), nowMillis);
        }
        return log.from(before, cut.offset(), Removals.trimmed(rows, log, trim));
    }

    /** Returns the sequence number of the record before a position, which is after the log's first position. */
    long sequenceBefore(LogHead log, long position) {
        return Chunk.at(rows.table(), log, position - 1).sequenceOf(position - 1);
    }

    /** @param forced false to reject the command if a cursor that holds the retention has not consumed the log */
    void delete(LogHead log, boolean forced) {
        List<CursorRules.Progress> progress = cursors.progress(log.name(), log::lastSequence);
        cursors.endSkips(log.name(), log::lastSequence, progress);
        LogGap gap = new LogGap(LogGap.Kind.DELETED, log.name(), 0);
        long lastMillis = Removals.lastTrimmedMillis(rows.table(), log);
        if (!log.isEmpty()) {
            if (!forced) {
                requireConsumed(log);
            }
            lastMillis = timeOf(chunks.remove(log, log.next()));
        }
        // Earlier trims are already recorded in the cursors.
        cursors.removed(new LogRemoval(log.isEmpty() ? 0 : log.lastSequence(), gap, 0), progress);
        long trimmedAt = log.isEmpty() && versions.get().hasV21() ? log.lastTrim() : 0;
        Removals.deleted(rows, log, new LogRemoval(log.lastSequence(), gap, lastMillis, trimmedAt));
        rows.timers(UserDataRows.LOG_EXPIRY).cancel(Bytes.utf8(log.name()));
        rows.delete(LogHead.key(log.name()));
        changed.add(log.name());
    }

    private long timeOf(Chunks.Cut cut) {
        return versions.get().hasV11() ? cut.timeMillis() : 0;
    }

    private void requireConsumed(LogHead log) {
        Optional<CursorRow> behind = cursors.slowest(log.name(), log::lastSequence)
                .filter(slowest -> slowest.passed() < log.lastSequence())
                .map(CursorRules.Progress::cursor);
        if (behind.isPresent()) {
            throw AbortException.rejecting("the cursor " + behind.get().id().name() + " has not consumed the log "
                    + log.name() + "; wait for it, or force the deletion");
        }
    }
}
