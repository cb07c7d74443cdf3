package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.common.TagCondition;
import io.cairn.statemachine.Rejection;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.Versions;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.timer.Timers;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies one entry's writes to logs, and gives access to the rules for their cursors, queues and retention. */
public final class LogRules {
    private final LongSupplier revision;
    private final LogRows rows;
    private final EntryBudget budget;
    private final Chunks chunks;
    private final CursorRules cursors;
    private final QueueRules queues;
    private final Trims trims;
    private final RetentionRules retention;
    private final Redactions redactions;
    private final TagConditions conditions;
    private final DelayedAppends delayed;
    private final long nowMillis;
    private final Supplier<Versions> versions;
    private final Set<String> changed = new HashSet<>();

    /** @param clockMillis the entry's own timestamp, which is behind {@code nowMillis} while the clocks are set back */
    public LogRules(
            RowOverlay state,
            LongSupplier revision,
            long nowMillis,
            long clockMillis,
            Supplier<Versions> versions,
            EntryBudget budget) {
        this.versions = versions;
        this.revision = revision;
        this.nowMillis = nowMillis;
        this.budget = budget;
        this.rows = new LogRows(state.userData(), budget::take);
        this.chunks = new Chunks(rows);
        WaitingLogs waiting = new WaitingLogs(rows, nowMillis);
        Leases leases = new Leases(state.leases());
        this.cursors = new CursorRules(leases, rows, waiting, versions);
        this.queues = new QueueRules(rows, cursors, leases, nowMillis, clockMillis, versions);
        this.trims = new Trims(rows, chunks, cursors, nowMillis, versions, changed);
        this.retention = new RetentionRules(trims, waiting);
        this.redactions = new Redactions(rows, chunks, cursors, queues, retention, versions);
        this.conditions = new TagConditions(rows.table(), budget, versions);
        this.delayed = new DelayedAppends(rows);
    }

    /** Returns the logs that the entry may have appended to or deleted. */
    public Set<String> changed() {
        return changed;
    }

    public RetentionRules retention() {
        return retention;
    }

    QueueRules queues() {
        return queues;
    }

    Erasure erasure(Erase command) {
        return new Erasure(command, redactions, delayed, budget);
    }

    LogInfo info(String name) {
        return rows.head(name).info();
    }

    boolean exists(String name) {
        return rows.table().row(LogHead.key(name)) != null;
    }

    Outcome.Appended append(Append append) {
        LogHead log = rows.head(append.log());
        require(append.expected() == 0 || append.expected() == log.next(), log);
        require(append.expectedSequence() == 0 || append.expectedSequence() == log.lastSequence(), log);
        append.conditions().forEach(conditions::require);
        if (!fit(append.records(), log)) {
            throw AbortException.rejecting(tooLarge(log));
        }
        return append(log, append.records(), append.bounds());
    }

    /**
     * Appends a record on behalf of the state machine.
     *
     * @param continues whether the same command has appended before
     * @throws Rejection if the record is larger than the byte limit of the log's retention
     */
    public Outcome.Appended append(String name, Records record, boolean continues) {
        LogHead log = rows.head(name);
        if (record.hasLabels()) {
            requireV20();
        }
        if (!fit(record, log)) {
            throw new Rejection(tooLarge(log));
        }
        return append(log, record, continues ? WriteBounds.CONTINUES : WriteBounds.BEGINS);
    }

    private Outcome.Appended append(LogHead before, Records records, WriteBounds bounds) {
        if (versions.get().hasV20()) {
            ChunkIndex.useOwnFamily(rows);
        }
        LogHead log = chunks.append(
                versions.get().hasV20() ? before.withLifetime() : before,
                records,
                versions.get().hasV21() ? bounds : WriteBounds.UNKNOWN,
                nowMillis);
        save(retention.appended(before, log));
        changed.add(log.name());
        return new Outcome.Appended(
                revision.getAsLong(),
                before.next(),
                versions.get().hasV11() ? log.lastSequence() : Outcome.NO_SEQUENCE);
    }

    private static boolean fit(Records records, LogHead log) {
        long bytesMax = log.retention().bytes();
        if (bytesMax == 0 || records.bytes() <= bytesMax) {
            return true;
        }
        for (Records.Reader in = records.reader(); in.next(); ) {
            if (in.bytes() > bytesMax) {
                return false;
            }
        }
        return true;
    }

    private static String tooLarge(LogHead log) {
        return "a record is larger than the " + log.retention().bytes() + " bytes that the log " + log.name()
                + " retains";
    }

    /** Checks a condition on behalf of the state machine. */
    public boolean holds(TagCondition condition) {
        requireV20();
        return conditions.holds(condition);
    }

    /**
     * Schedules an append, and returns its ID.
     *
     * @param rejection creates the exception for a reason why the append is not possible
     */
    public long delay(String name, Records records, long dueMillis, Function<String, RuntimeException> rejection) {
        requireV20();
        LogHead log = rows.head(name);
        String obstacle = fit(records, log) ? delayed.obstacle(records) : tooLarge(log);
        if (obstacle != null) {
            throw rejection.apply(obstacle);
        }
        return delayed.add(name, records, Math.max(nowMillis, Math.min(dueMillis, Timers.NEVER - 1)));
    }

    /** Removes a delayed append, and returns whether there was one. */
    public boolean cancel(String name, long id) {
        return id > 0 && delayed.remove(DelayedAppends.name(name, id)) != null;
    }

    /** Runs the timer of a delayed append. */
    public void appendDue(Bytes timer) {
        LogView.Delayed due = Objects.requireNonNull(delayed.remove(timer));
        append(rows.head(due.log()), due.records(), WriteBounds.BEGINS);
    }

    /** Applies a {@link Trim}, and returns the log's new state. */
    LogInfo trim(String name, long before) {
        LogHead log = rows.head(name);
        require(before <= log.next(), log);
        if (before <= log.first()) {
            return log.info();
        }
        retention.recordsGone(log);
        return save(trims.trim(log, before)).info();
    }

    /** Runs a timer that finishes a large trim. */
    public void sweep(Bytes timer) {
        chunks.sweep(timer);
    }

    /** Runs a timer that drops the jobs whose records were skipped. */
    public void sweepQueue(Bytes timer) {
        CursorId id = ByteReader.parseRow(timer.unsafeArray(), CursorId::read);
        change(id, _ -> queues.sweep(id, _ -> {}));
    }

    /** Applies a {@link DeleteLog}, and returns the log's last state. */
    LogInfo delete(String name, boolean forced) {
        LogHead log = rows.head(name);
        if (log.exists()) {
            trims.delete(log, forced);
        }
        return log.info();
    }

    /** Applies a {@link Redact}, and returns the log's state. */
    LogInfo redact(Redact redact) {
        LogHead log = rows.head(redact.log());
        require(redact.position() >= 1 && redact.position() < log.next(), log);
        if (redact.position() >= log.first()) {
            Chunk chunk = Chunk.at(rows.table(), log, redact.position());
            require(redact.sequence() == 0 || redact.sequence() == chunk.sequenceOf(redact.position()), log);
            redactions.redact(
                    log, chunk, Set.of((int) (redact.position() - chunk.first())), redact.keptTags()::contains);
        }
        return log.info();
    }

    /**
     * Redacts a record on behalf of the state machine.
     *
     * @throws Rejection if the log has not reached the position
     */
    public void redact(String name, long position) {
        requireV20();
        if (position < 1 || position >= rows.head(name).next()) {
            throw new Rejection("the log " + name + " has no position " + position);
        }
        redact(new Redact(name, position, 0));
    }

    /**
     * Changes a cursor, and then trims its log if the retention was waiting for it.
     *
     * @param change returns the changed cursor, or null if there is none
     */
    Outcome change(CursorId id, Function<CursorRules, @Nullable CursorRow> change) {
        CursorRow cursor = change.apply(cursors);
        if (!id.logs().isPrefix()) {
            retention.cursorChanged(id.logs().text());
        }
        return cursor == null
                ? new Outcome.Cursor(revision.getAsLong(), 0, 0)
                : new Outcome.Cursor(revision.getAsLong(), cursor.epoch(), cursor.after());
    }

    private void requireV20() {
        if (!versions.get().hasV20()) {
            throw new Rejection(
                    "headers, tags, delays and redaction need cluster version 9; run `cairn upgrade finalize`");
        }
    }

    private static void require(boolean matches, LogHead log) {
        if (!matches) {
            throw new AbortException(revision -> new Outcome.WrongPosition(revision, log.name(), log.next()));
        }
    }

    private LogHead save(LogHead log) {
        return rows.save(log);
    }
}
