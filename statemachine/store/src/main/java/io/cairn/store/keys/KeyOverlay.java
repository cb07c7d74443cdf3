package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.leases.LeasedKeys;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.TableOverlay;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One entry's pending changes of keys, held on the heap and layered over the database until they are written together at the
 * end of the entry. Later commands in the entry read through it.
 */
public final class KeyOverlay implements KeyState, LeasedKeys {
    /**
     * One change of one key.
     *
     * @param kv the new key-value, or null if the key was deleted
     * @param row the history row; encoded eagerly, so that an encoding failure fails the command
     * @param older this entry's previous change to the same key
     */
    public record Change(
            Bytes key,
            long main,
            long sub,
            @Nullable KeyValue kv,
            byte[] row,
            @Nullable Change older) {
        public boolean isDelete() {
            return kv == null;
        }

        /**
         * Returns how the entry's changes of this key, up to and including this change, affect the number of keys: -1,
         * 0 or 1.
         */
        int growth() {
            Change oldest = this;
            while (oldest.older != null) {
                oldest = oldest.older;
            }
            boolean existed = oldest.kv == null || oldest.kv.version() != 1;
            return (isDelete() ? 0 : 1) - (existed ? 1 : 0);
        }
    }

    private final KeyState base;
    private final TableOverlay leaseRows;
    private final NavigableMap<Bytes, Change> newest = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();
    private long revision;
    private long compactedRevision;
    private long nextSub;

    /**
     * Creates an overlay without changes.
     *
     * @param leaseRows receives the changes of the keys' leases. Its owner rolls it back and merges it.
     */
    public KeyOverlay(KeyState base, TableOverlay leaseRows) {
        this.base = base;
        this.leaseRows = leaseRows;
        this.revision = base.revision();
        this.compactedRevision = base.compactedRevision();
    }

    /** Returns an overlay on top of this one, whose changes do not reach this one. */
    public KeyOverlay nested() {
        return new KeyOverlay(this, new TableOverlay(leaseRows));
    }

    /** A rollback point for a command. */
    public record Savepoint(int changes, long revision, long compactedRevision) {}

    /** Begins a command. If the command changes any keys, all of those changes get the next revision. */
    public Savepoint begin() {
        nextSub = 0;

        return new Savepoint(changes.size(), revision, compactedRevision);
    }

    public void undoTo(Savepoint savepoint) {
        for (int i = changes.size() - 1; i >= savepoint.changes(); i--) {
            Change undone = changes.remove(i);
            Change older = undone.older();
            if (older == null) {
                newest.remove(undone.key());
            } else {
                newest.put(undone.key(), older);
            }
        }

        revision = savepoint.revision();
        compactedRevision = savepoint.compactedRevision();
    }

    /** Returns the revision. It increases as soon as the current command changes its first key. */
    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long compactedRevision() {
        return compactedRevision;
    }

    void compact(long to) {
        compactedRevision = to;
    }

    public KeyValue put(Bytes key, Bytes value, long lease, @Nullable KeyValue previous) {
        long main = advance();
        long created = previous == null ? main : previous.createRevision();
        long version = previous == null ? 1 : previous.version() + 1;
        KeyValue kv = new KeyValue(key, created, main, version, value, lease);
        add(key, kv);
        Leases.move(leaseRows, key, previous == null ? 0 : previous.lease(), lease);
        return kv;
    }

    @Override
    public void delete(Bytes key, long lease) {
        advance();
        add(key, null);
        Leases.move(leaseRows, key, lease, 0);
    }

    @Override
    public Leases leases() {
        return new Leases(leaseRows);
    }

    private long advance() {
        if (nextSub == 0) {
            revision++;
        }
        return revision;
    }

    private void add(Bytes key, @Nullable KeyValue kv) {
        byte[] row = kv == null ? KeyValueRow.encodeTombstone(key) : KeyValueRow.encode(kv);
        add(new Change(key, revision, nextSub++, kv, row, newest.get(key)));
    }

    private void add(Change change) {
        newest.put(change.key(), change);
        changes.add(change);
    }

    @Override
    public @Nullable KeyValue get(Bytes key, long at) {
        Change change = newest.isEmpty() ? null : asOf(newest.get(key), at);
        return change == null ? base.get(key, Math.min(at, base.revision())) : change.kv();
    }

    @Override
    public @Nullable KeyValue withoutValue(Bytes key) {
        Change change = newest.get(key);
        if (change == null) {
            return base.withoutValue(key);
        }
        KeyValue kv = change.kv();
        return kv == null ? null : kv.withoutValue();
    }

    private static @Nullable Change asOf(@Nullable Change newest, long at) {
        Change change = newest;
        while (change != null && change.main() > at) {
            change = change.older();
        }
        return change;
    }

    @Override
    public Cursor cursor(KeyRange range, long at) {
        Cursor below = base.cursor(range, Math.min(at, base.revision()));
        List<Change> above = changesIn(range, at);
        return above.isEmpty() ? below : new OverlayCursor(below, above);
    }

    @Override
    public long count(KeyRange range, long at) {
        return base.count(range, Math.min(at, base.revision()))
                + changesIn(range, at).stream().mapToLong(Change::growth).sum();
    }

    /** Returns the last change at or before a revision of each key in the range, in key order. */
    private List<Change> changesIn(KeyRange range, long at) {
        if (range.isEmpty() || newest.isEmpty() || at <= base.revision()) {
            return List.of();
        }
        List<Change> found = new ArrayList<>();
        Bytes end = range.end();
        Map<Bytes, Change> inRange =
                end == null ? newest.tailMap(range.start(), true) : newest.subMap(range.start(), true, end, false);
        for (Change change : inRange.values()) {
            Change then = asOf(change, at);
            if (then != null) {
                found.add(then);
            }
        }
        return Collections.unmodifiableList(found);
    }

    /** Takes over the changes of a later entry, whose overlay is layered directly over this one. */
    public void merge(KeyOverlay later) {
        for (Change change : later.changes) {
            add(new Change(
                    change.key(), change.main(), change.sub(), change.kv(), change.row(), newest.get(change.key())));
        }

        revision = later.revision;
        compactedRevision = later.compactedRevision;
    }

    /** Returns the changes after a savepoint, in order. */
    public List<Change> changesSince(Savepoint savepoint) {
        return changes.subList(savepoint.changes(), changes.size());
    }

    /** Returns all changes, in order. */
    List<Change> changes() {
        return changes;
    }

    /** Returns the last change of each changed key, in key order. */
    public Iterable<Change> newest() {
        return newest.values();
    }
}
