package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The state machine's timers, which are either pending or failed. A timer whose call fails is kept with its original time, until the state
 * machine schedules or cancels its ID, or until all failed timers are retried or discarded.
 *
 * <p>Any number of timers may have failed, so retrying or discarding them takes several entries. A row among the failed
 * timers records whether a retry or a discard is in progress. No timer fires meanwhile, so retried timers run in their
 * original order, and none is retried twice.
 */
public final class MachineTimers {
    /**
     * The maximum number of failed timers that one entry retries or discards. Their rows are not charged to the entry's
     * budget, so this limit keeps them below a megabyte even with the longest IDs.
     */
    private static final int RESOLVED_PER_ENTRY_MAX = 200;

    private static final Bytes RESOLVING = UserDataRows.FAILED_TIMER.key(Bytes.utf8("r"));
    private static final byte RETRY = 1;
    private static final byte DISCARD = 2;

    private final TableOverlay table;
    private final Timers pending;
    private final Timers failed;

    /**
     * Creates an instance for one entry.
     *
     * @param budget a callback that is charged with the heap bytes that a row is about to use. It may throw to abort.
     */
    public MachineTimers(TableOverlay table, LongConsumer budget) {
        this.table = table;
        this.pending = new Timers(table, UserDataRows.MACHINE_TIMER, budget);
        this.failed = new Timers(table, UserDataRows.FAILED_TIMER, budget);
    }

    /** Schedules a timer, and replaces any pending or failed timer with the same ID. */
    public void schedule(Bytes id, long dueMillis) {
        failed.cancel(id);
        pending.schedule(id, dueMillis);
    }

    public void cancel(Bytes id) {
        failed.cancel(id);
        pending.cancel(id);
    }

    /** Stores a timer as failed. It must already have been removed from the pending timers. */
    public void keepFailed(Timers.Timer timer) {
        uncharged(UserDataRows.FAILED_TIMER).schedule(timer.id(), timer.dueMillis());
    }

    /**
     * Begins to retry or to discard the timers that have failed, if there are any. A discard in progress continues,
     * because its timers were already reported as discarded. No other timer can fail before it completes.
     */
    public void resolveFailed(boolean discard) {
        byte[] action = table.row(RESOLVING);
        boolean discarding = action != null && action[0] == DISCARD;
        if (!discarding && Timers.nextDue(table, UserDataRows.FAILED_TIMER) != Timers.NEVER) {
            table.put(RESOLVING, new byte[] {discard ? DISCARD : RETRY});
        }
    }

    /** Returns whether {@link #resolveNext} has work to do. */
    public static boolean isResolving(RowTable table) {
        return table.row(RESOLVING) != null;
    }

    /** Retries or discards the next failed timers, if that is in progress. Returns whether more remain. */
    public boolean resolveNext() {
        byte[] action = table.row(RESOLVING);
        if (action == null) {
            return false;
        }
        List<Timers.Timer> next = failed.due(Timers.NEVER - 1, RESOLVED_PER_ENTRY_MAX);
        for (Timers.Timer timer : next) {
            failed.take(timer);
            if (action[0] == RETRY) {
                uncharged(UserDataRows.MACHINE_TIMER).schedule(timer.id(), timer.dueMillis());
            }
        }
        failed.advance();
        pending.stopWaiting();
        boolean more = next.size() == RESOLVED_PER_ENTRY_MAX;
        if (!more) {
            table.delete(RESOLVING);
        }
        return more;
    }

    private Timers uncharged(UserDataRows kind) {
        return new Timers(table, kind, bytes -> {});
    }
}
