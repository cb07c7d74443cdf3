package io.cairn.store.logs;

import io.cairn.store.auth.Tenant;
import io.cairn.store.command.Operation.AcquireCursor;
import io.cairn.store.command.Operation.CursorWrite;
import io.cairn.store.command.Operation.MoveCursor;
import io.cairn.store.command.Outcome;
import io.cairn.store.engine.Overlay;
import io.cairn.store.entry.AbortException;
import io.cairn.store.logs.CursorRow.Owner;
import io.cairn.store.model.LogGap;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies one entry's writes to named cursors. Failures are thrown as {@link AbortException}. */
final class CursorRules {
    /**
     * The maximum number of cursors in a cluster. It is bounded because each trim reads the cursors on its log, and
     * each cursor has metrics.
     */
    static final int COUNT_MAX = 1024;

    /**
     * A log with more than this many cursors is trimmed by a timer instead of during each append, because a trim reads
     * every cursor on the log and may rewrite each of them.
     */
    private static final int FEW = 8;

    /**
     * The bytes charged to the budget for reading a cursor. The charge bounds the time that an entry spends on cursors.
     */
    private static final long READ_BYTES = 64;

    private final Overlay state;
    private final LogRows rows;

    CursorRules(Overlay state, LogRows rows) {
        this.state = state;
        this.rows = rows;
    }

    /** See {@link LogRules#write(CursorWrite, Tenant, boolean)}. */
    Outcome write(CursorWrite write, Tenant tenant, boolean isWriter) {
        CursorRow cursor = CursorRow.load(rows.table(), write.cursor());
        if (write instanceof AcquireCursor acquire) {
            cursor = save(acquire(acquire, cursor, owner(cursor, tenant, isWriter)));
        } else if (write instanceof MoveCursor move) {
            cursor = save(move(move, cursor));
        } else if (cursor != null) {
            rows.delete(CursorRow.key(write.cursor()));
        }
        return cursor == null
                ? new Outcome.Cursor(state.revision(), 0, 0)
                : new Outcome.Cursor(state.revision(), cursor.epoch(), cursor.after());
    }

    /**
     * Returns the owner of a cursor that is being acquired. A cursor can delay the retention of its logs only after a
     * user who may write those logs has acquired it.
     */
    private Owner owner(@Nullable CursorRow cursor, Tenant tenant, boolean isWriter) {
        if (cursor != null) {
            return new Owner(cursor.owner().user(), isWriter || cursor.owner().holdsRetention());
        }
        requireShare(tenant);
        return new Owner(tenant.user(), isWriter);
    }

    private void requireShare(Tenant tenant) {
        List<CursorRow> all = charged(CursorRow.all(rows.table()));
        if (all.size() >= COUNT_MAX) {
            throw AbortException.rejecting("the cluster has " + COUNT_MAX + " cursors; delete those that are unused");
        }
        long own = all.stream()
                .filter(cursor -> cursor.owner().user().equals(tenant.user()))
                .count();
        if (!tenant.mayHold(own + 1, all.size() - own, COUNT_MAX)) {
            throw AbortException.rejecting(
                    "the user " + tenant.user() + " has no share left of " + COUNT_MAX + " cursors: it has " + own
                            + ", and others have " + (all.size() - own) + "; unused ones must be deleted");
        }
    }

    private CursorRow acquire(AcquireCursor acquire, @Nullable CursorRow cursor, Owner owner) {
        long after = 0;
        if (acquire.resetAfter().isPresent()) {
            after = acquire.resetAfter().getAsLong();
            requireNoGap(Sequences.gapAt(rows.table(), after));
        } else if (cursor != null) {
            after = cursor.after();
            requireNoGap(cursor.gap());
        }
        return new CursorRow(acquire.cursor(), owner, Sequences.take(rows.table(), 1), after, null);
    }

    /**
     * Moves a cursor forward. The move is rejected if the consumer acquired the cursor before the last restore, because
     * that restore may have lost some of the consumer's moves.
     */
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

    /** Returns whether the log has so many cursors that it must not be trimmed with each write. */
    boolean areMany(String log) {
        return charged(CursorRow.on(rows.table(), log, FEW + 1)).size() > FEW;
    }

    /**
     * Returns the cursor that is furthest behind among the cursors that can delay this log's retention. These include
     * cursors that are blocked because they have missed records.
     */
    Optional<CursorRow> slowest(String log) {
        return on(log).stream()
                .filter(cursor -> cursor.owner().holdsRetention())
                .min(Comparator.comparingLong(CursorRow::after));
    }

    /** Records the removal in each cursor that had not consumed the removed records. */
    void removed(LogRemoval removal) {
        for (CursorRow cursor : on(removal.gap().log())) {
            CursorRow marked = cursor.missing(removal);
            if (!marked.equals(cursor)) {
                save(marked);
            }
        }
    }

    private List<CursorRow> on(String log) {
        return charged(CursorRow.on(rows.table(), log, COUNT_MAX));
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
