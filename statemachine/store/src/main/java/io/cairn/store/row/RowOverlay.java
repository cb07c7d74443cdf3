package io.cairn.store.row;

/** One entry's pending changes to the {@link RowTables}. The methods are those of {@link TableOverlay}. */
public record RowOverlay(TableOverlay meta, TableOverlay userData, TableOverlay leases) implements RowTables {
    public RowOverlay(RowTables base) {
        this(new TableOverlay(base.meta()), new TableOverlay(base.userData()), new TableOverlay(base.leases()));
    }

    public void begin() {
        meta.begin();
        userData.begin();
        leases.begin();
    }

    public void undo() {
        meta.undo();
        userData.undo();
        leases.undo();
    }

    public void merge(RowOverlay later) {
        meta.merge(later.meta);
        userData.merge(later.userData);
        leases.merge(later.leases);
    }

    /** Returns whether any table has ranges to discard, which reads see only once they are written. */
    public boolean discards() {
        return !meta.discarded().isEmpty()
                || !userData.discarded().isEmpty()
                || !leases.discarded().isEmpty();
    }
}
