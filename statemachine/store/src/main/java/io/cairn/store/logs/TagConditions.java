package io.cairn.store.logs;

import io.cairn.common.TagCondition;
import io.cairn.statemachine.Rejection;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.store.row.TableOverlay;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Checks the conditions of appends, and of the state machine. */
record TagConditions(TableOverlay table, EntryBudget budget, Supplier<Versions> versions) {
    /** The bytes charged to the budget for each index row that a condition examines. */
    private static final long ROW_BYTES = 64;

    /** A condition does not hold for a sequence number of another history. */
    boolean holds(TagCondition condition) {
        return Sequences.gapAt(table, condition.after()) == null
                && conflict(condition, Rejection::new).isEmpty();
    }

    void require(TagCondition condition) {
        LogGap gap = Sequences.gapAt(table, condition.after());
        if (gap != null) {
            throw new AbortException(revision -> new Outcome.Gap(revision, gap));
        }
        OptionalLong conflict = conflict(condition, AbortException::rejecting);
        if (conflict.isPresent()) {
            throw new AbortException(
                    revision -> new Outcome.TagConflict(revision, condition.tag(), conflict.getAsLong()));
        }
    }

    private OptionalLong conflict(TagCondition condition, Function<String, RuntimeException> rejection) {
        TaggedReader reader = TaggedReader.of(table, LogSelector.of(condition), condition.tag());
        if (!versions.get().hasV21()) {
            return reader.first(condition.after(), reader.end(), () -> budget.take(ROW_BYTES));
        }
        return reader.firstBySkipping(condition.after(), () -> {
            if (!budget.scan()) {
                throw rejection.apply(
                        "the tag of a condition is on too many records of other logs; use a tag that they lack, or a later sequence number");
            }
        });
    }
}
