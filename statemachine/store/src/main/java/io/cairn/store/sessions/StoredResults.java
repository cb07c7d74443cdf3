package io.cairn.store.sessions;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Deletes the users' data from the outcomes in sessions and idempotency keys, in steps. A retry still learns whether its write
 * was applied. The ID of a timer is the key of the next row, and only replicated rows decide where a step ends.
 */
public record StoredResults(RowOverlay rows, EntryBudget budget) {
    private static final KeyRange KEYS = UserDataRows.IDEMPOTENCY_KEY.range(KeyRange.all());

    void begin() {
        schedule(Sessions.ROWS.start());
        schedule(KEYS.start());
    }

    private void schedule(Bytes from) {
        new Timers(rows.userData(), UserDataRows.RESULT_SWEEP, budget::take).schedule(from, 0);
    }

    /** Runs a timer. */
    public void sweep(Bytes from) {
        if (UserDataRows.IDEMPOTENCY_KEY.includes(from)) {
            step(
                    rows.userData(),
                    new KeyRange(from, KEYS.end()),
                    (key, row) -> IdempotencyKeys.forgetResult(rows.userData(), key, row));
        } else {
            step(
                    rows.meta(),
                    new KeyRange(from, Sessions.ROWS.end()),
                    (key, _) -> Sessions.replaceOutcomes(rows.meta(), key, StoredResults::withoutData));
        }
    }

    private void step(RowTable table, KeyRange range, BiConsumer<Bytes, byte[]> forget) {
        List<Map.Entry<Bytes, byte[]>> next = table.first(range, InternalLimit.STEP_ROWS.get());
        for (Map.Entry<Bytes, byte[]> row : next) {
            budget.take(EntryBudget.changeOf(row.getKey()) + row.getValue().length);
            forget.accept(row.getKey(), row.getValue());
        }
        if (next.size() == InternalLimit.STEP_ROWS.get()) {
            schedule(next.getLast().getKey().next());
        }
    }

    private static Outcome withoutData(Outcome outcome) {
        long revision = outcome.revision();
        Outcome applied = new Outcome.AlreadyApplied(revision);
        return switch (outcome) {
            case Outcome.Put put -> put.previous() == null ? put : applied;
            case Outcome.Deleted deleted -> deleted.previous().isEmpty() ? deleted : applied;
            case Outcome.Range range -> range.kvs().isEmpty() ? range : applied;
            case Outcome.MachineResult result -> result.result().isEmpty() ? result : applied;
            case Outcome.Txn txn ->
                txn.outcomes().stream().allMatch(part -> withoutData(part).equals(part)) ? txn : applied;
            case Outcome.Submitted batch ->
                new Outcome.Submitted(
                        revision,
                        batch.outcomes().stream()
                                .map(StoredResults::withoutData)
                                .toList());
            case Outcome.TagConflict conflict -> new Outcome.TagConflict(revision, "(purged)", conflict.sequence());
            case Outcome.Failed failed ->
                new Outcome.Failed(
                        revision,
                        failed.cause() instanceof Rejection
                                ? new Rejection("the reason was purged")
                                : new MachineFailure("the cause was purged"));
            case Outcome.Appended _,
                    Outcome.Trimmed _,
                    Outcome.Erased _,
                    Outcome.Cursor _,
                    Outcome.Taken _,
                    Outcome.WrongPosition _,
                    Outcome.Gap _,
                    Outcome.Fenced _,
                    Outcome.Rejected _,
                    Outcome.AlreadyApplied _,
                    Outcome.SessionExpired _,
                    Outcome.Control _ -> outcome;
        };
    }
}
