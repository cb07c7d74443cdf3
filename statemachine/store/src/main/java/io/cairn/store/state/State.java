package io.cairn.store.state;

import io.cairn.store.keys.KeyRows;
import io.cairn.store.keys.KeyState;
import io.cairn.store.row.RowTables;

/** The published or pending state of the tables and the keys. */
public record State(RowTables rows, KeyState keys) {
    public State(KeyRows keys) {
        this(keys.stored(), keys);
    }
}
