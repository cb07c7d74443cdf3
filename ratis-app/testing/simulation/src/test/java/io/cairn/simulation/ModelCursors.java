package io.cairn.simulation;

import io.cairn.common.Shard;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.ClaimCursor;
import io.cairn.store.logs.CursorWrite;
import io.cairn.store.logs.DeleteCursor;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.MoveCursor;
import io.cairn.store.logs.ReserveCursor;
import io.cairn.store.logs.SettleJobs;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The model's cursors and queues. A handler's effect is an append of its record's sequence number to {@code out/CURSOR}. */
final class ModelCursors {
    /** The application may only read these logs. */
    static final String READ_ONLY = "ro/";

    /** This cursor has no handler. */
    static final String MANUAL = "cm";

    final Map<CursorId, ModelCursor> all = new LinkedHashMap<>();
    private final Model model;

    /** The effects and dead letters of the current command that no commit has accounted for yet. */
    private final List<ModelRecord> results = new ArrayList<>();

    private final List<Runnable> commits = new ArrayList<>();
    boolean isSecured;

    ModelCursors(Model model) {
        this.model = model;
    }

    void appended(ModelRecord record) {
        all.values().forEach(cursor -> cursor.offer(record));
        if (record.log.startsWith("out/") || record.log.startsWith("dead-letter/")) {
            results.add(record);
        }
    }

    /** A queue drops a redacted job only when it is due, and reports it as missed if it is trimmed before that. */
    void redacted(ModelRecord record) {
        all.values().stream()
                .filter(cursor -> !record.content.has(cursor.tag) && cursor.kind != ModelCursor.Kind.QUEUE)
                .forEach(cursor -> cursor.owed.remove(record));
    }

    void deleted(String log) {
        all.values().forEach(cursor -> cursor.isOrphan |= cursor.id.logs().equals(LogSelector.log(log)));
    }

    void protectAll(LogSelector logs) {
        all.values().forEach(cursor -> cursor.holdsRetention |= cursor.id.logs().overlaps(logs));
    }

    void apply(CursorWrite write, Outcome outcome, String user) {
        CursorId id = write.cursor().with(Shard.ALL);
        ModelCursor cursor = all.get(id);
        boolean isMissing = cursor == null || cursor.kind == ModelCursor.Kind.RESERVATION;
        boolean isWriter =
                !isSecured || user.equals("root") || !id.logs().text().startsWith(READ_ONLY);
        if (outcome instanceof Outcome.Cursor changed && changed.epoch() == 0) {
            return;
        }
        switch (write) {
            case AcquireCursor acquire
            when isMissing ->
                create(
                        id,
                        acquire.tag(),
                        ModelCursor.Kind.CURSOR,
                        isWriter,
                        acquire.resetAfter().orElse(0));
            case ClaimCursor.Create create
            when isMissing -> create(id, create.tag(), ModelCursor.Kind.CURSOR, isWriter, create.after());
            case TakeJobs take
            when isMissing ->
                create(
                        id,
                        take.tag(),
                        ModelCursor.Kind.QUEUE,
                        isWriter,
                        take.createAfter().orElseThrow());
            case ReserveCursor _
            when cursor == null -> start(new ModelCursor(id, "", ModelCursor.Kind.RESERVATION, isWriter), 0);
            case ReserveCursor _ -> cursor.holdsRetention |= isWriter && isMissing;
            case AcquireCursor acquire -> {
                cursor.holdsRetention |= isWriter;
                acquire.resetAfter()
                        .ifPresent(after ->
                                start(new ModelCursor(id, cursor.tag, cursor.kind, cursor.holdsRetention), after));
            }
            case ClaimCursor.Acquire _, ClaimCursor.Protect _, TakeJobs _ -> cursor.holdsRetention |= isWriter;
            case ClaimCursor.SkipRemoved skip -> skip(cursor, skip.cursor().logs());
            case DeleteCursor _ -> all.remove(id);
            case MoveCursor move ->
                commits.add(() -> pass(
                        cursor, record -> move.cursor().logs().matches(record.log) && record.sequence <= move.after()));
            case SettleJobs settle ->
                settle.settlements().stream()
                        .filter(job -> job.verdict() == SettleJobs.Verdict.COMPLETE
                                || job.verdict() == SettleJobs.Verdict.DEAD_LETTER)
                        .forEach(job -> commits.add(() -> pass(cursor, record -> record.sequence == job.sequence())));
            case ClaimCursor.Create _, ClaimCursor.Request _, ClaimCursor.Release _, ClaimCursor.Fail _ -> {}
        }
    }

    private void create(CursorId id, String tag, ModelCursor.Kind kind, boolean isWriter, long after) {
        ModelCursor reservation = all.get(id);
        boolean waits = !id.logs().isPrefix()
                ? model.retention.of(id.logs().text()).waitsForCursors()
                : model.logs.keySet().stream()
                        .anyMatch(log -> id.logs().matches(log)
                                && model.retention.of(log).waitsForCursors());
        Check.KEPT_MEANS_KEPT.require(
                isWriter || reservation != null || !waits || !model.isFinalized,
                () -> id + " was created without a word, although retention ignores it");
        start(new ModelCursor(id, tag, kind, isWriter || (reservation != null && reservation.holdsRetention)), after);
    }

    private void start(ModelCursor cursor, long after) {
        model.existing().filter(record -> record.sequence > after).forEach(cursor::offer);
        all.put(cursor.id, cursor);
    }

    private static void skip(ModelCursor cursor, LogSelector shard) {
        cursor.owed.stream()
                .filter(record -> !record.exists() && shard.matches(record.log))
                .forEach(cursor.skipped::add);
        cursor.owed.removeAll(cursor.skipped);
        cursor.isOrphan = false;
    }

    private void pass(ModelCursor cursor, Predicate<ModelRecord> passed) {
        for (ModelRecord record : cursor.owed.stream().filter(passed).toList()) {
            cursor.owed.remove(record);
            Check.EACH_RECORD_TAKES_EFFECT_ONCE.require(
                    cursor.id.name().equals(MANUAL) || record.content.isRedacted() || takeResult(cursor, record),
                    () -> cursor.id + " has passed " + record + " without a result");
        }
        cursor.skipped.removeIf(record -> passed.test(record) && takeResult(cursor, record));
    }

    private boolean takeResult(ModelCursor cursor, ModelRecord record) {
        String name = cursor.id.name();
        return results.stream()
                .filter(result -> result.log.equals("out/" + name)
                        ? result.content.value().equals(Long.toString(record.sequence))
                        : result.log.equals("dead-letter/" + name)
                                && result.content.value().equals(record.content.value()))
                .findFirst()
                .map(results::remove)
                .orElse(false);
    }

    /** Call at the end of a command, whose commit may precede its results. */
    void commit() {
        commits.forEach(Runnable::run);
        commits.clear();
        Check.EACH_RECORD_TAKES_EFFECT_ONCE.require(
                results.isEmpty(), () -> "these results belong to a record that is done or redacted: " + results);
    }

    void compare(List<LogView.Cursor> stored) {
        Check.READS_EQUAL_THE_MODEL.requireEqual(
                all.keySet(),
                stored.stream().map(shard -> shard.id().with(Shard.ALL)).collect(Collectors.toSet()),
                () -> "the cursors");
        for (LogView.Cursor shard : stored) {
            ModelCursor cursor = all.get(shard.id().with(Shard.ALL));
            Check.KEPT_MEANS_KEPT.requireEqual(
                    cursor.holdsRetention, shard.holdsRetention(), () -> "whether " + shard.id() + " holds retention");
            List<ModelRecord> missed = cursor.owed.stream()
                    .filter(record -> !record.exists() && shard.id().logs().matches(record.log))
                    .toList();
            Check.ONLY_MISSED_RECORDS_STOP_A_CURSOR.require(
                    shard.gap() == null || cursor.isOrphan || !missed.isEmpty(),
                    () -> shard.id() + " reports " + shard.gap());
            // A queue notices the removal of a job only if it needs the record again.
            Check.EACH_RECORD_TAKES_EFFECT_ONCE.require(
                    shard.gap() != null || cursor.kind == ModelCursor.Kind.QUEUE || missed.isEmpty(),
                    () -> shard.id() + " has silently missed " + missed);
        }
    }
}
