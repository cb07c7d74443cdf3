package io.cairn.store.logs;

import io.cairn.common.NewRecord;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.Labels;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import java.util.Set;

/** Applies one {@link Erase}. */
final class Erasure {
    /** Reading a byte takes much less time than writing it. */
    private static final int READ_BYTES_PER_STEP_BYTE = 8;

    private final Erase command;
    private final Redactions redactions;
    private final DelayedAppends delayed;
    private final LogRows rows;
    private final EntryBudget budget;
    private final long usedBefore;
    private String afterLog;
    private long after;
    private int examined;
    private long readBytes;
    private boolean yields;
    private long records;
    private long deadLetters;
    private long delayedRecords;

    Erasure(Erase command, Redactions redactions, DelayedAppends delayed, EntryBudget budget) {
        this.command = command;
        this.redactions = redactions;
        this.delayed = delayed;
        this.rows = redactions.rows();
        this.budget = budget;
        this.usedBefore = budget.used();
        this.afterLog = command.afterLog();
        this.after = command.after();
    }

    Outcome run(long revision) {
        if (!afterLog.isEmpty() || after == 0) {
            DelayedAppends.visit(rows.table(), command.logs(), afterLog, after, append -> hasRoom() && erase(append));
            if (!yields) {
                afterLog = "";
                after = 0;
                examined = 0;
            }
        }
        if (!yields) {
            TagIndex.scan(rows.table(), TagIndex.hash(command.tag()), after, row -> hasRoom() && erase(row));
        }
        return new Outcome.Erased(revision, records, deadLetters, delayedRecords, yields, afterLog, after);
    }

    /** There is always room for one row, so that each step makes progress. */
    private boolean hasRoom() {
        yields = examined > 0
                && (examined >= InternalLimit.STEP_ROWS.get()
                        || budget.used() - usedBefore + readBytes / READ_BYTES_PER_STEP_BYTE
                                > InternalLimit.STEP_BYTES.get());
        examined++;
        return !yields;
    }

    private boolean erase(LogView.Delayed append) {
        afterLog = append.log();
        after = append.id();
        readBytes += append.records().bytes();
        Set<Integer> found = append.records().find(this::hasTag);
        if (!found.isEmpty()) {
            delayedRecords += found.size();
            Records left = append.records().redacted(found, command::keeps);
            if (left.find(labels -> !labels.isRedacted() || !labels.tags().isEmpty())
                    .isEmpty()) {
                delayed.remove(DelayedAppends.name(append.log(), append.id()));
            } else {
                delayed.save(new LogView.Delayed(append.log(), append.id(), append.dueMillis(), left));
            }
        }
        return true;
    }

    private boolean erase(TagIndex.Row row) {
        after = row.lastSequence();
        ChunkIndex index = row.index(rows.table());
        if (index.isRemoved(rows.table())) {
            return true;
        }
        Chunk chunk = index.read(rows.table());
        readBytes += chunk.records().bytes();
        boolean isOriginal = command.logs().matches(row.log());
        Set<Integer> found = chunk.records().find(labels -> hasTag(labels) && (isOriginal || isCopy(labels)));
        if (!found.isEmpty()) {
            redactions.redact(rows.head(row.log()), chunk, found, command::keeps);
            records += isOriginal ? found.size() : 0;
            deadLetters += isOriginal ? 0 : found.size();
        }
        return true;
    }

    private boolean hasTag(Labels labels) {
        return labels.tags().contains(command.tag());
    }

    private boolean isCopy(Labels labels) {
        String origin = labels.headers().get(NewRecord.ORIGIN_LOG);
        return origin != null && command.logs().matches(origin);
    }
}
