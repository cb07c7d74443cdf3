package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.command.Sender;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Retention;
import io.cairn.store.model.Versions;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sets and enforces the retention of logs. Each log has one timer, which fires when its retention may have work to do. */
public final class RetentionRules {
    /** How soon a trim that a cursor has blocked is retried. */
    public static final InternalLimit WAIT_MILLIS = new InternalLimit("wait millis", 60_000, 500);

    /** The minimum interval between two trims of a log's expired records, so that a busy log does not need an entry per record. */
    private static final long EXPIRY_INTERVAL_MILLIS = 1000;

    /** The logs whose timers one timer of a prefix or of a cursor schedules. */
    private static final InternalLimit LOGS_PER_TIMER_MAX = new InternalLimit("logs per timer", 32, 1);

    private final LogRows rows;
    private final TableOverlay table;
    private final Trims trims;
    private final CursorRules cursors;
    private final WaitingLogs waiting;
    private final PrefixRetention prefixes;
    private final Timers expiries;
    private final long nowMillis;
    private final Supplier<Versions> versions;

    RetentionRules(Trims trims, WaitingLogs waiting) {
        this.trims = trims;
        this.waiting = waiting;
        this.rows = trims.rows();
        this.table = rows.table();
        this.cursors = trims.cursors();
        this.nowMillis = trims.nowMillis();
        this.versions = trims.versions();
        this.prefixes = new PrefixRetention(rows);
        this.expiries = rows.timers(UserDataRows.LOG_EXPIRY);
    }

    /** Applies a {@link Retain}, and returns the log's new state. */
    LogInfo retain(String name, Retention retention, Sender sender) {
        LogHead log = rows.head(name);
        // Only the first request is consent. An application that repeats it at each startup must not thereby let
        // the readers that have appeared since then block its retention.
        if (versions.get().hasV20()
                && retention.waitsForCursors()
                && !log.retention().waitsForCursors()) {
            cursors.protectAll(LogSelector.log(name), sender::mayWrite);
        }
        boolean exempt = versions.get().hasV20() && retention.equals(Retention.NONE);
        return enforce((log.exists() ? log : log.createdAt(Sequences.take(table, 1))).with(retention, exempt))
                .info();
    }

    /** Applies an {@link InheritRetention}, and returns the log's new state. */
    LogInfo inherit(String name) {
        LogHead log = PrefixRetention.resolve(table, LogHead.load(table, name).with(Retention.NONE, false));
        if (log.exists()) {
            rows.save(log);
            schedule(name);
        }
        return log.info();
    }

    /** Applies a {@link RetainPrefix}. As for a log, only the first request to wait for cursors is consent. */
    void retainPrefix(String prefix, @Nullable Retention retention, Sender sender) {
        Retention before = PrefixRetention.load(table, prefix);
        if (retention != null && retention.waitsForCursors() && (before == null || !before.waitsForCursors())) {
            cursors.protectAll(LogSelector.prefix(prefix), sender::mayWrite);
        }
        prefixes.set(prefix, retention);
    }

    /** Runs the timer of a log. */
    public void expire(Bytes timer) {
        LogHead log = enforce(rows.head(timer.text()));
        // A cursor on the log itself would need a reset after the deletion.
        if (log.isEmpty() && log.retention().deletesEmptyLog() && !cursors.hasOwn(log.name())) {
            trims.delete(log, true);
        }
    }

    /** Runs a timer that follows the change of a prefix's retention. */
    public void walk(Bytes timer) {
        prefixes.walk(timer, logsPerTimer(), this::schedule);
    }

    /** Runs a timer that follows the change of a cursor on a prefix. */
    public void wake(Bytes timer) {
        waiting.wake(timer, logsPerTimer(), log -> {
            if (table.row(LogHead.key(log)) != null) {
                schedule(log);
            }
        });
    }

    private int logsPerTimer() {
        return (versions.get().hasV21() ? LOGS_PER_TIMER_MAX : InternalLimit.STEP_ROWS).get();
    }

    private void schedule(String log) {
        expiries.schedule(Bytes.utf8(log), nowMillis);
    }

    private void scheduleWithin(LogHead log, long millis) {
        Bytes timer = Bytes.utf8(log.name());
        if (expiries.dueMillis(timer) > nowMillis + millis) {
            expiries.schedule(timer, nowMillis + millis);
        }
    }

    /** Returns the head of a log after an append, which the caller must save. */
    LogHead appended(LogHead before, LogHead log) {
        if (before.isEmpty()) {
            scheduleExpiry(log);
        }
        if (!RetentionCheck.of(log, nowMillis, false).exceedsSize() || deferTrim(log)) {
            return log;
        }
        // The cursors of tags look for their records through the stored head.
        return trim(versions.get().hasV21() ? rows.save(log) : log).log();
    }

    /** Trims a log if its retention was waiting for a cursor on the log itself, which also keeps it from being deleted. */
    void cursorChanged(String name) {
        LogHead log = rows.head(name);
        if (log.exists() && log.retention().waitsForCursors() && !deferTrim(log)) {
            enforce(log);
        }
        if (log.exists()
                && log.isEmpty()
                && log.retention().deletesEmptyLog()
                && versions.get().hasV21()
                && !cursors.hasOwn(name)) {
            scheduleWithin(log, EXPIRY_INTERVAL_MILLIS);
        }
    }

    /** Call after a command has trimmed or redacted records. The log may wait for one of them, which a cursor on a tag will never pass. */
    void recordsGone(LogHead log) {
        if (log.retention().waitsForCursors() && versions.get().hasV21()) {
            scheduleWithin(log, EXPIRY_INTERVAL_MILLIS);
        }
    }

    /**
     * Leaves a trim to the log's timer, so that the cost of a write grows neither with the number of cursors nor with the
     * records that have piled up. Returns whether the trim was deferred.
     */
    private boolean deferTrim(LogHead log) {
        boolean isCostly = versions.get().hasV11()
                && (cursors.areMany(log.name())
                        || (versions.get().hasV21() && trims.chunks().shrinkage() >= InternalLimit.STEP_ROWS.get()));
        // The timer would not fire while retention is paused after a restore.
        if (!isCostly || RestorePause.of(table).expiry()) {
            return false;
        }
        scheduleWithin(log, EXPIRY_INTERVAL_MILLIS);
        return true;
    }

    private LogHead enforce(LogHead before) {
        expiries.cancel(Bytes.utf8(before.name()));
        Trimmed trimmed = trim(before);
        if (!trimmed.waits() && expiries.dueMillis(Bytes.utf8(before.name())) == Timers.NEVER) {
            scheduleExpiry(trimmed.log());
        }
        return rows.save(trimmed.log());
    }

    /** @param waits whether a cursor keeps records that the retention would have removed */
    private record Trimmed(LogHead log, boolean waits) {}

    private Trimmed trim(LogHead log) {
        boolean byAge =
                log.retention().ageMillis() > 0 && !RestorePause.of(table).expiry();
        long due = RetentionCheck.of(log, nowMillis, byAge).firstRetained(table);
        CursorRules.Progress slowest = due > log.first() && log.retention().waitsForCursors()
                ? cursors.slowest(log.name(), () -> trims.sequenceBefore(log, due))
                        .orElse(null)
                : null;
        long before = slowest == null
                ? due
                : Math.min(
                        due, ChunkSearch.FROM_OLDEST.find(table, log, chunk -> chunk.positionAfter(slowest.passed())));
        if (slowest != null && before < due) {
            await(slowest.cursor().id(), log, before);
        }
        return new Trimmed(before > log.first() ? trims.trim(log, before) : log, before < due);
    }

    /** Resumes the retention of a log once the cursor has passed the record at this position. */
    private void await(CursorId cursor, LogHead log, long position) {
        if (versions.get().hasV20() && cursor.logs().isPrefix()) {
            waiting.add(cursor, Chunk.at(table, log, position).sequenceOf(position), log.name());
        } else {
            scheduleWithin(log, WAIT_MILLIS.get());
        }
    }

    private void scheduleExpiry(LogHead log) {
        long age = log.retention().ageMillis();
        if (age > 0 && !log.isEmpty()) {
            long oldest = Chunk.at(table, log, log.first()).timeMillis();
            long due = oldest + Math.min(age, Long.MAX_VALUE - oldest);
            expiries.schedule(Bytes.utf8(log.name()), Math.max(due, nowMillis + EXPIRY_INTERVAL_MILLIS));
        }
    }
}
