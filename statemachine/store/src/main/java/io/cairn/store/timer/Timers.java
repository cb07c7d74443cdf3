package io.cairn.store.timer;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.ByteReader;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of timers. Each timer has an ID and a due time, which is a cluster time in milliseconds since the epoch.
 * After the prefix of the timer kind, the rows are:
 *
 * <pre>
 * 'i' id                   due:fixed64
 * 'q' due:fixed64 id       (empty)
 * 'n'                      due:fixed64: no timer is due earlier. Scans begin there, after the deleted rows
 * 'w'                      the key of a 'q' row: the timers up to it wait for space
 * </pre>
 */
public final class Timers {
    public static final long NEVER = Long.MAX_VALUE;

    private static final Bytes NEXT = Bytes.utf8("n");
    private static final Bytes WAITING = Bytes.utf8("w");
    private static final int QUEUE_PREFIX_BYTES = 2 + Long.BYTES;

    private final TableOverlay table;
    private final UserDataRows kind;
    private final LongConsumer budget;

    /**
     * Creates a queue over the rows of one kind of timer.
     *
     * @param budget a callback that is charged with the heap bytes that a row is about to use. It may throw to abort.
     */
    public Timers(TableOverlay table, UserDataRows kind, LongConsumer budget) {
        this.table = table;
        this.kind = kind;
        this.budget = budget;
    }

    public record Timer(Bytes id, long dueMillis) {}

    /**
     * Returns a time before which no timer of this kind is due, or {@link #NEVER} if there are no timers. Costs one
     * lookup.
     */
    public static long nextDue(RowTable table, UserDataRows kind) {
        return time(table.row(kind.key(NEXT)));
    }

    /**
     * Like {@link #nextDue}, but ignores the timers that were rejected because the store is full. See
     * {@link #waitForSpace}. Costs a scan.
     */
    public static long nextDueWithoutSpace(RowTable table, UserDataRows kind) {
        List<Timer> first = new Timers(new TableOverlay(table), kind, bytes -> {}).dueWithoutSpace(NEVER - 1, 1);
        return first.isEmpty() ? NEVER : first.get(0).dueMillis();
    }

    /** Visits the timers of a kind that are due, by time, until the visitor returns false. */
    public static void visitDue(RowTable table, UserDataRows kind, long nowMillis, Predicate<Timer> visitor) {
        Timers timers = new Timers(new TableOverlay(table), kind, bytes -> {});
        table.scan(
                new KeyRange(timers.queueKey(0, Bytes.EMPTY), timers.queueKey(nowMillis + 1, Bytes.EMPTY)),
                (key, row) -> visitor.test(ofQueueKey(key)));
    }

    private static long time(byte @Nullable [] row) {
        return row == null ? NEVER : ByteReader.parseRow(row, ByteReader::readFixed64);
    }

    /** Schedules a timer, and replaces any timer with the same ID. The time must not be negative. */
    public void schedule(Bytes id, long dueMillis) {
        cancel(id);
        if (dueMillis != NEVER) {
            budget.accept(2 * EntryBudget.changeOf(id));
            restore(new Timer(id, dueMillis));
            putTime(kind.key(NEXT), Math.min(dueMillis, nextDue(table, kind)));
        }
    }

    public void cancel(Bytes id) {
        long due = time(table.row(idKey(id)));
        if (due != NEVER) {
            budget.accept(2 * EntryBudget.changeOf(id));
            delete(new Timer(id, due));
        }
    }

    /** Returns the due time of a timer, or {@link #NEVER} if there is no such timer. */
    public long dueMillis(Bytes id) {
        return time(table.row(idKey(id)));
    }

    /** Returns whether a timer may be due at the given time. Costs one lookup. */
    public boolean mayBeDue(long nowMillis) {
        return nextDue(table, kind) <= nowMillis;
    }

    /** Returns up to {@code limit} timers that are due, ordered by time and then by ID. */
    public List<Timer> due(long nowMillis, int limit) {
        return first(nowMillis + 1, limit);
    }

    /** Like {@link #due}, but without the timers that were rejected because the store is full. */
    public List<Timer> dueWithoutSpace(long nowMillis, int limit) {
        byte[] waiting = table.row(kind.key(WAITING));
        Bytes start = queueKey(nextDue(table, kind), Bytes.EMPTY);
        Bytes after = waiting == null ? start : Bytes.unsafeWrap(waiting).next();
        return first(after.compareTo(start) > 0 ? after : start, nowMillis + 1, limit);
    }

    /**
     * Requeues a timer that was rejected because the store is full. The timer is not retried until {@link #stopWaiting}
     * is called.
     */
    public void waitForSpace(Timer timer) {
        restore(timer);
        table.put(kind.key(WAITING), queueKey(timer.dueMillis(), timer.id()).unsafeArray());
    }

    public void stopWaiting() {
        if (table.row(kind.key(WAITING)) != null) {
            table.delete(kind.key(WAITING));
        }
    }

    /** Returns the size of a timer's two rows, in bytes. */
    public static long sizeOf(Bytes id) {
        return 2L * (QUEUE_PREFIX_BYTES + id.length());
    }

    /** Removes a due timer. Returns false if it has been cancelled or moved since it was listed. */
    public boolean take(Timer timer) {
        boolean pending = time(table.row(idKey(timer.id()))) == timer.dueMillis();
        if (pending) {
            delete(timer);
        }
        return pending;
    }

    /** Puts back a timer that {@link #take} removed. */
    public void restore(Timer timer) {
        putTime(idKey(timer.id()), timer.dueMillis());
        table.put(queueKey(timer.dueMillis(), timer.id()), new byte[0]);
    }

    /** Updates the stored time of the earliest timer. Call after taking timers. */
    public void advance() {
        List<Timer> first = first(NEVER, 1);
        putTime(kind.key(NEXT), first.isEmpty() ? NEVER : first.get(0).dueMillis());
    }

    private List<Timer> first(long beforeMillis, int limit) {
        return first(queueKey(nextDue(table, kind), Bytes.EMPTY), beforeMillis, limit);
    }

    private List<Timer> first(Bytes start, long beforeMillis, int limit) {
        KeyRange range = new KeyRange(start, queueKey(beforeMillis, Bytes.EMPTY));
        return table.first(range, limit).stream()
                .map(row -> ofQueueKey(row.getKey()))
                .toList();
    }

    private static Timer ofQueueKey(Bytes queueKey) {
        byte[] key = queueKey.unsafeArray();
        return new Timer(
                Bytes.unsafeWrap(Arrays.copyOfRange(key, QUEUE_PREFIX_BYTES, key.length)),
                ByteBuffer.wrap(key).getLong(QUEUE_PREFIX_BYTES - Long.BYTES));
    }

    private void delete(Timer timer) {
        table.delete(idKey(timer.id()));
        table.delete(queueKey(timer.dueMillis(), timer.id()));
    }

    private void putTime(Bytes key, long millis) {
        table.put(key, UserDataRows.sortable(millis).unsafeArray());
    }

    /** Returns whether this is the key of a timer's ID row, of which each timer has exactly one. */
    public static boolean isIdKey(Bytes key) {
        return key.unsafeArray()[1] == 'i';
    }

    /** Decodes a row whose key {@linkplain #isIdKey is that of an ID}. A missing row is due {@link #NEVER}. */
    public static Timer ofIdRow(Bytes key, byte @Nullable [] row) {
        return new Timer(UserDataRows.name(UserDataRows.name(key)), time(row));
    }

    private Bytes idKey(Bytes id) {
        return kind.key(Bytes.utf8("i"), id);
    }

    private Bytes queueKey(long dueMillis, Bytes id) {
        return kind.key(Bytes.utf8("q"), UserDataRows.sortable(dueMillis), id);
    }
}
