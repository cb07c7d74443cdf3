package io.cairn.store.row;

/** The tables without history, either in a published state or as the current command sees them. */
public interface RowTables {
    /** Returns the table of {@link Family#META}. */
    RowTable meta();

    /** Returns the table of the {@link UserDataRows}. */
    RowTable userData();

    /** Returns the table of {@link Family#LEASE}. */
    RowTable leases();
}
