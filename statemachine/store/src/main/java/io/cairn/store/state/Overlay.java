package io.cairn.store.state;

import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.RowChanges;
import io.cairn.store.keys.KeyOverlay;
import io.cairn.store.keys.KeyWrites;
import io.cairn.store.row.RowOverlay;

/**
 * One entry's pending changes, held on the heap and layered over the database until they are written together. Later
 * commands in the entry read through it.
 */
public final class Overlay {
    private final RowOverlay rows;
    private final KeyOverlay keys;

    public Overlay(State base) {
        this.rows = new RowOverlay(base.rows());
        this.keys = new KeyOverlay(base.keys(), rows.leases());
    }

    public RowOverlay rows() {
        return rows;
    }

    public KeyOverlay keys() {
        return keys;
    }

    public State state() {
        return new State(rows, keys);
    }

    /** Begins a command, and returns the point to which it can be rolled back. */
    public KeyOverlay.Savepoint begin() {
        rows.begin();
        return keys.begin();
    }

    /** Discards the current command's changes. */
    public void undoTo(KeyOverlay.Savepoint savepoint) {
        rows.undo();
        keys.undoTo(savepoint);
    }

    /** Takes over the changes of a later entry, whose overlay is layered directly over this one. */
    public void merge(Overlay later) {
        rows.merge(later.rows);
        keys.merge(later.keys);
    }

    /** Returns the snapshot that follows the given one once these changes are written. */
    public ReadSnapshot after(ReadSnapshot before) {
        RowChanges changes = new RowChanges(rows);
        KeyWrites.track(keys, changes);
        return before.next(rows, changes);
    }
}
