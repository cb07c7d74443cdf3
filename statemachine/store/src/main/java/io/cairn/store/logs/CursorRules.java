package io.cairn.store.logs;

import io.cairn.store.command.Operation.AcquireCursor;
import io.cairn.store.command.Operation.CursorWrite;
import io.cairn.store.command.Operation.MoveCursor;
import io.cairn.store.command.Outcome;
import io.cairn.store.engine.Overlay;
import io.cairn.store.entry.AbortException;
import io.cairn.store.model.LogGap;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies one entry's writes to named cursors. Failures are thrown as {@link AbortException}. */
final class CursorRules {
    /** Each trim looks at the cursors on its log, and each cursor has metrics. */
    static final int COUNT_MAX = 1024;

    /** What reading a cursor counts against the budget, which bounds the time that an entry spends on cursors. */
    private static final long READ_BYTES = 64;

    private final Overlay state;
    private final LogRows rows;

    CursorRules(Overlay state, LogRows rows) {
        this.state = state;
        this.rows = rows;
    }

    Outcome write(CursorWrite write) {
        CursorRow cursor = CursorRow.load(rows.table(), write.cursor());
        if (write instanceof AcquireCursor acquire) {
            cursor = save(acquire(acquire, cursor));
        } else if (write instanceof MoveCursor move) {
            cursor = save(move(move, cursor));
        } else if (cursor != null) {
            rows.delete(CursorRow.key(write.cursor()));
        }
        return cursor == null
                ? new Outcome.Cursor(state.revision(), 0, 0)
                : new Outcome.Cursor(state.revision(), cursor.epoch(), cursor.after());
    }

    private CursorRow acquire(AcquireCursor acquire, @Nullable CursorRow cursor) {
        if (cursor == null && charged(CursorRow.all(rows.table())).size() >= COUNT_MAX) {
            throw AbortException.rejecting("the cluster has " + COUNT_MAX + " cursors; delete those that are unused");
        }
        long after = 0;
        if (acquire.resetAfter().isPresent()) {
            after = acquire.resetAfter().getAsLong();
            requireNoGap(Sequences.gapAt(rows.table(), after));
        } else if (cursor != null) {
            after = cursor.after();
            requireNoGap(cursor.gap());
        }
        return new CursorRow(acquire.cursor(), Sequences.take(rows.table(), 1), after, null);
    }

    /** A restore fences every consumer, because it may have lost the moves that the consumer believes it has made. */
    private CursorRow move(MoveCursor move, @Nullable CursorRow cursor) {
        if (cursor == null || cursor.epoch() != move.epoch() || cursor.epoch() < Sequences.origin(rows.table())) {
            throw new AbortException(Outcome.Fenced::new);
        }
        requireNoGap(cursor.isOrphan() ? cursor.gap() : Sequences.gapAt(rows.table(), move.after()));
        if (move.after() <= cursor.after()) {
            throw AbortException.rejecting("the cursor has already passed sequence number " + move.after());
        }
        return cursor.movedTo(move.after());
    }

    private static void requireNoGap(@Nullable LogGap gap) {
        if (gap != null) {
            throw new AbortException(revision -> new Outcome.Gap(revision, gap));
        }
    }

    /** The cursor on this log that is furthest behind, even if it waits for a reset. */
    Optional<CursorRow> slowest(String log) {
        return on(log).stream().min(Comparator.comparingLong(CursorRow::after));
    }

    /** Marks the cursors that miss records through this removal. */
    void removed(LogRemoval removal) {
        for (CursorRow cursor : on(removal.gap().log())) {
            CursorRow marked = cursor.missing(removal);
            if (!marked.equals(cursor)) {
                save(marked);
            }
        }
    }

    private List<CursorRow> on(String log) {
        return charged(CursorRow.on(rows.table(), log));
    }

    private List<CursorRow> charged(List<CursorRow> read) {
        rows.budget().accept(READ_BYTES * read.size());
        return read;
    }

    private CursorRow save(CursorRow cursor) {
        rows.put(CursorRow.key(cursor.id()), cursor.encode());
        return cursor;
    }
}
