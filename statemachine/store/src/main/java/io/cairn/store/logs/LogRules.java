package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.common.TagCondition;
import io.cairn.statemachine.Rejection;
import io.cairn.store.command.Sender;
import io.cairn.store.entry.AbortException;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.Retention;
import io.cairn.store.model.Versions;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies one entry's writes to logs and cursors, and enforces the logs' retention. */
public final class LogRules {
    /**
     * The minimum interval between two trims of a log's expired records, so that a busy log does not need a Raft log
     * entry per record.
     */
    private static final long EXPIRY_INTERVAL_MILLIS = 1000;

    /**
     * How soon a trim that a cursor has blocked is retried.
     */
    static final long WAIT_INTERVAL_MILLIS = 60_000;

    /** The bytes charged to the budget for each index row that a condition examines, which bounds its time. */
    private static final long TAG_ROW_BYTES = 64;

    private final LongSupplier revision;
    private final TableOverlay table;
    private final LogRows rows;
    private final Chunks chunks;
    private final CursorRules cursors;
    private final WaitingLogs waiting;

    private final Timers expiries;
    private final PrefixRetention prefixes;
    private final QueueRules queues;
    private final DelayedAppends delayed;
    private final long nowMillis;
    private final Supplier<Versions> versions;
    private final Set<String> changed = new HashSet<>();

    /**
     * Creates the rules for one entry.
     *
     * @param clockMillis the entry's own timestamp, which is behind {@code nowMillis} while the clocks are set back
     * @param budget a callback that is charged with the heap bytes that a row is about to use. It may throw to abort.
     */
    public LogRules(
            RowOverlay state,
            LongSupplier revision,
            long nowMillis,
            long clockMillis,
            Supplier<Versions> versions,
            LongConsumer budget) {
        this.versions = versions;
        this.revision = revision;
        this.table = state.userData();
        this.rows = new LogRows(table, budget);
        this.chunks = new Chunks(rows);
        this.waiting = new WaitingLogs(rows, nowMillis);
        this.cursors = new CursorRules(new Leases(state.leases()), rows, waiting, versions);

        this.expiries = new Timers(table, UserDataRows.LOG_EXPIRY, budget);
        this.nowMillis = nowMillis;
        this.prefixes = new PrefixRetention(rows);
        this.queues = new QueueRules(rows, cursors, new Leases(state.leases()), nowMillis, clockMillis, versions);
        this.delayed = new DelayedAppends(rows);
    }

    /** Returns the logs that the entry may have appended to or deleted. */
    public Set<String> changed() {
        return changed;
    }

    /** Returns the timers that enforce retention; see {@link #expire}. */
    public Timers expiries() {
        return expiries;
    }

    /** Returns the timers that finish large trims; see {@link #sweep}. */
    public Timers sweeps() {
        return chunks.sweeps();
    }

    public void expire(Bytes timer) {
        LogHead log = retain(head(timer.text()));
        // A cursor on the log itself would need a reset after the deletion.
        if (log.isEmpty() && log.retention().deletesEmptyLog() && !cursors.hasOwn(log.name())) {
            delete(log, true);
        }
    }

    /** Returns the timers that follow the changes of a prefix's retention; see {@link #walk}. */
    public Timers walks() {
        return prefixes.walks();
    }

    public void walk(Bytes timer) {
        prefixes.walk(timer, log -> expiries.schedule(Bytes.utf8(log), nowMillis));
    }

    QueueRules queues() {
        return queues;
    }

    LogInfo info(String name) {
        return head(name).info();
    }

    /**
     * Schedules an append, and returns its ID.
     *
     * @param rejection creates the exception for a reason why the append is not possible
     */
    public long delay(String name, Records records, long dueMillis, Function<String, RuntimeException> rejection) {
        requireV20();
        LogHead log = head(name);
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

    /** Returns the timers of delayed appends; see {@link #appendDue}. */
    public Timers delays() {
        return delayed.timers();
    }

    public void appendDue(Bytes timer) {
        LogView.Delayed due = Objects.requireNonNull(delayed.remove(timer));
        append(head(due.log()), due.records(), WriteBounds.BEGINS);
    }

    private LogHead head(String name) {
        return PrefixRetention.resolve(table, LogHead.load(table, name));
    }

    /** Returns the timers that follow the changes of cursors; see {@link #wake}. */
    public Timers wakes() {
        return waiting.wakes();
    }

    public void wake(Bytes timer) {
        waiting.wake(timer, log -> {
            if (exists(log)) {
                expiries.schedule(Bytes.utf8(log), nowMillis);
            }
        });
    }

    public void sweep(Bytes timer) {
        chunks.sweep(timer);
    }

    boolean exists(String name) {
        return table.row(LogHead.key(name)) != null;
    }

    /** Applies a {@link Trim}, and returns the log's new state. */
    LogInfo trim(String name, long before) {
        LogHead log = head(name);
        require(before <= log.next(), log);
        return (before > log.first() ? save(trim(log, before)) : log).info();
    }

    /** Applies a {@link Retain}, and returns the log's new state. */
    LogInfo retain(String name, Retention retention, Sender sender) {
        LogHead log = head(name);
        // Only the first request is consent. An application that repeats it at each startup must not thereby let
        // the readers that have appeared since then block its retention.
        if (versions.get().hasV20()
                && retention.waitsForCursors()
                && !log.retention().waitsForCursors()) {
            cursors.protectAll(LogSelector.log(name), sender::mayWrite);
        }
        boolean exempt = versions.get().hasV20() && retention.equals(Retention.NONE);
        return retain((log.exists() ? log : log.createdAt(Sequences.take(table, 1))).with(retention, exempt))
                .info();
    }

    /** Applies an {@link InheritRetention}, and returns the log's new state. */
    LogInfo inherit(String name) {
        LogHead log = PrefixRetention.resolve(table, LogHead.load(table, name).with(Retention.NONE, false));
        if (log.exists()) {
            save(log);
            expiries.schedule(Bytes.utf8(name), nowMillis);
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

    /** Applies a {@link Redact}, and returns the log's state. */
    LogInfo redact(Redact redact) {
        LogHead log = head(redact.log());
        require(redact.position() >= 1 && redact.position() < log.next(), log);
        if (redact.position() >= log.first()) {
            Chunk chunk = Chunk.at(table, log, redact.position());
            require(redact.sequence() == 0 || redact.sequence() == chunk.sequenceOf(redact.position()), log);
            if (versions.get().hasV21()) {
                LogReader.offer(log.name(), chunk, redact.position(), this::redacting);
            }
            chunks.redact(log, chunk, redact.position());
        }
        return log.info();
    }

    /** Withdraws a record from the consumers and workers that may have read it. Returns false, to end the read. */
    private boolean redacting(LogView.LogRecord record) {
        for (CursorRow cursor : record.labels().isRedacted() ? List.<CursorRow>of() : cursors.awaiting(record)) {
            if (JobQueue.exists(table, cursor.id())) {
                queues.withdraw(cursor, record.sequence());
            } else {
                cursors.redacting(cursor, record.sequence());
            }
        }
        return false;
    }

    /**
     * Redacts a record on behalf of the state machine.
     *
     * @throws Rejection if the log has not reached the position
     */
    public void redact(String name, long position) {
        requireV20();
        if (position < 1 || position >= head(name).next()) {
            throw new Rejection("the log " + name + " has no position " + position);
        }
        redact(new Redact(name, position, 0));
    }

    /** Checks a condition on behalf of the state machine. It does not hold for a sequence number of another history. */
    public boolean holds(TagCondition condition) {
        requireV20();
        return Sequences.gapAt(table, condition.after()) == null
                && conflict(condition).isEmpty();
    }

    private void requireV20() {
        if (!versions.get().hasV20()) {
            throw new Rejection(
                    "headers, tags, delays and redaction need cluster version 9; run `cairn upgrade finalize`");
        }
    }

    private OptionalLong conflict(TagCondition condition) {
        return TaggedReader.of(table, LogSelector.of(condition), condition.tag())
                .first(
                        condition.after(),
                        Sequences.last(table),
                        () -> rows.budget().accept(TAG_ROW_BYTES));
    }

    private void require(TagCondition condition) {
        LogGap gap = Sequences.gapAt(table, condition.after());
        if (gap != null) {
            throw new AbortException(revision -> new Outcome.Gap(revision, gap));
        }
        OptionalLong conflict = conflict(condition);
        if (conflict.isPresent()) {
            throw new AbortException(
                    revision -> new Outcome.TagConflict(revision, condition.tag(), conflict.getAsLong()));
        }
    }

    /** Applies a {@link DeleteLog}, and returns the log's last state. */
    LogInfo delete(String name, boolean forced) {
        LogHead log = head(name);
        if (log.exists()) {
            delete(log, forced);
        }
        return log.info();
    }

    /**
     * Changes a cursor, and then trims its log if the retention was waiting for it.
     *
     * @param change returns the changed cursor, or null if there is none
     */
    Outcome change(CursorId id, Function<CursorRules, @Nullable CursorRow> change) {
        CursorRow cursor = change.apply(cursors);
        LogHead log = id.logs().isPrefix() ? null : head(id.logs().text());
        if (log != null && log.exists() && log.retention().waitsForCursors() && !deferTrim(log)) {
            retain(log);
        }
        return cursor == null
                ? new Outcome.Cursor(revision.getAsLong(), 0, 0)
                : new Outcome.Cursor(revision.getAsLong(), cursor.epoch(), cursor.after());
    }

    private static void require(boolean matches, LogHead log) {
        if (!matches) {
            throw new AbortException(revision -> new Outcome.WrongPosition(revision, log.name(), log.next()));
        }
    }

    /**
     * Appends a record on behalf of the state machine.
     *
     * @param continues whether the same command has appended before
     * @throws Rejection if the record is larger than the byte limit of the log's retention
     */
    public Outcome.Appended append(String name, Records record, boolean continues) {
        LogHead log = head(name);
        if (record.hasLabels()) {
            requireV20();
        }
        if (!fit(record, log)) {
            throw new Rejection(tooLarge(log));
        }
        return append(log, record, continues ? WriteBounds.CONTINUES : WriteBounds.BEGINS);
    }

    Outcome.Appended append(Append append) {
        LogHead log = head(append.log());
        require(append.expected() == 0 || append.expected() == log.next(), log);
        require(append.expectedSequence() == 0 || append.expectedSequence() == log.lastSequence(), log);
        append.conditions().forEach(this::require);
        if (!fit(append.records(), log)) {
            throw AbortException.rejecting(tooLarge(log));
        }
        return append(log, append.records(), append.bounds());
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

    private Outcome.Appended append(LogHead before, Records records, WriteBounds bounds) {
        if (versions.get().hasV20()) {
            ChunkIndex.useOwnFamily(rows);
        }
        LogHead log = chunks.append(
                versions.get().hasV20() ? before.withLifetime() : before,
                records,
                versions.get().hasV21() ? bounds : WriteBounds.UNKNOWN,
                nowMillis);
        if (before.isEmpty()) {
            scheduleExpiry(log);
        }
        save(
                RetentionCheck.of(log, nowMillis, false).exceedsSize() && !deferTrim(log)
                        ? trimToRetention(log).log()
                        : log);
        changed.add(log.name());

        return new Outcome.Appended(
                revision.getAsLong(),
                before.next(),
                versions.get().hasV11() ? log.lastSequence() : Outcome.NO_SEQUENCE);
    }

    /**
     * Defers the trim of a log with many cursors to the log's timer, so that the cost of a write does not grow with the
     * number of cursors. Returns whether the trim was deferred.
     */
    private boolean deferTrim(LogHead log) {
        // The timer would not fire while retention is paused after a restore.
        if (!versions.get().hasV11()
                || !cursors.areMany(log.name())
                || RestorePause.of(table).expiry()) {
            return false;
        }
        Bytes timer = Bytes.utf8(log.name());
        if (expiries.dueMillis(timer) > nowMillis + EXPIRY_INTERVAL_MILLIS) {
            expiries.schedule(timer, nowMillis + EXPIRY_INTERVAL_MILLIS);
        }
        return true;
    }

    private LogHead retain(LogHead before) {
        expiries.cancel(Bytes.utf8(before.name()));
        Trimmed trimmed = trimToRetention(before);
        if (!trimmed.waits() && expiries.dueMillis(Bytes.utf8(before.name())) == Timers.NEVER) {
            scheduleExpiry(trimmed.log());
        }
        return save(trimmed.log());
    }

    /** @param waits whether a cursor keeps records that the retention would have removed */
    private record Trimmed(LogHead log, boolean waits) {}

    private Trimmed trimToRetention(LogHead log) {
        boolean byAge =
                log.retention().ageMillis() > 0 && !RestorePause.of(table).expiry();
        long due = RetentionCheck.of(log, nowMillis, byAge).firstRetained(table);
        CursorRules.Progress slowest = due > log.first() && log.retention().waitsForCursors()
                ? cursors.slowest(log.name(), () -> sequenceBefore(log, due)).orElse(null)
                : null;
        long before = slowest == null
                ? due
                : Math.min(
                        due, ChunkSearch.FROM_OLDEST.find(table, log, chunk -> chunk.positionAfter(slowest.passed())));
        if (slowest != null && before < due) {
            await(slowest.cursor().id(), log, before);
        }
        return new Trimmed(before > log.first() ? trim(log, before) : log, before < due);
    }

    /** Resumes the retention of a log once the cursor has passed the record at this position. */
    private void await(CursorId cursor, LogHead log, long position) {
        Bytes timer = Bytes.utf8(log.name());
        if (versions.get().hasV20() && cursor.logs().isPrefix()) {
            waiting.add(cursor, Chunk.at(table, log, position).sequenceOf(position), log.name());
        } else if (expiries.dueMillis(timer) > nowMillis + WAIT_INTERVAL_MILLIS) {
            expiries.schedule(timer, nowMillis + WAIT_INTERVAL_MILLIS);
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

    /**
     * Trims a log and returns its new head.
     *
     * @param before the new first position, which is after the log's first position and at most its next position
     */
    private LogHead trim(LogHead log, long before) {
        List<CursorRules.Progress> progress = cursors.progress(log.name(), () -> sequenceBefore(log, before));
        Chunks.Cut cut = chunks.remove(log, before);
        LogRemoval trim =
                new LogRemoval(cut.through(), new LogGap(LogGap.Kind.TRIMMED, log.name(), before), timeOf(cut));
        cursors.removed(trim, progress);
        if (before == log.next() && log.retention().deletesEmptyLog()) {
            expiries.schedule(Bytes.utf8(log.name()), nowMillis);
        }
        return log.from(before, cut.offset(), Removals.trimmed(rows, log, trim));
    }

    /** Returns the sequence number of the record before a position, which is after the log's first position. */
    private long sequenceBefore(LogHead log, long position) {
        return Chunk.at(table, log, position - 1).sequenceOf(position - 1);
    }

    private void delete(LogHead log, boolean forced) {
        List<CursorRules.Progress> progress = cursors.progress(log.name(), log::lastSequence);
        LogGap gap = new LogGap(LogGap.Kind.DELETED, log.name(), 0);
        long lastMillis = Removals.lastTrimmedMillis(table, log);
        if (!log.isEmpty()) {
            if (!forced) {
                requireConsumed(log);
            }
            lastMillis = timeOf(chunks.remove(log, log.next()));
        }
        // Earlier trims are already recorded in the cursors.
        cursors.removed(new LogRemoval(log.isEmpty() ? 0 : log.lastSequence(), gap, 0), progress);
        Removals.deleted(rows, log, new LogRemoval(log.lastSequence(), gap, lastMillis));
        expiries.cancel(Bytes.utf8(log.name()));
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

    private LogHead save(LogHead log) {
        rows.put(LogHead.key(log.name()), log.encode());
        return log;
    }
}
