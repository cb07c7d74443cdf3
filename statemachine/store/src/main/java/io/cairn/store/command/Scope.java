package io.cairn.store.command;

import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.RowOverlay;

/** What an action sees while it is applied. Only the thread that applies the entry may use it. */
public interface Scope {
    /** Returns a feature's state in this entry, such as {@code KeyOverlay} or {@code LogRules}. */
    <T> T get(Class<T> feature);

    RowOverlay rows();

    EntryBudget budget();

    EntryId entryId();

    /** Returns the cluster time of the entry, in milliseconds since the epoch. */
    long timeMillis();

    /** Returns the revision of the keys, which rises with the command's first change of a key. */
    long revision();

    Sender sender();

    /** Returns whether the action is part of a transaction, whose other operations fail if it fails. */
    boolean inTransaction();

    /** Returns the scope for the operations of a transaction. */
    Scope ofTransaction();

    /** Authorizes and applies one of a command's parts. If the part fails, only its own changes are rolled back. */
    Outcome applyPart(Command part);

    /** Returns whether a replay has reached its target, after which no further part may begin. */
    boolean hasReachedTarget();
}
