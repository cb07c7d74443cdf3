package io.cairn.chaos.history;

import java.util.Collection;
import java.util.List;

/** All entries of one run, in the order in which they were written. Immutable. */
public record History(List<HistoryEntry> entries) {
    public History {
        entries = List.copyOf(entries);
    }

    public static History of(Collection<? extends HistoryEntry> entries) {
        return new History(List.copyOf(entries));
    }

    /** Returns the entries of one kind, in order. */
    public <F extends HistoryEntry> List<F> all(Class<F> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public List<Invocation> operations() {
        return all(Invocation.class);
    }
}
