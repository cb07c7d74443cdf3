package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.engine.State.LeaseTable;
import io.cairn.store.model.Lease;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One entry's pending lease changes, layered over the database. */
public final class LeaseOverlay implements LeaseTable {
    /**
     * One change of one row.
     *
     * @param value the new value, or null if the row was deleted
     * @param older this entry's previous change to the same row
     */
    record Edit(
            Bytes row, byte @Nullable [] value, @Nullable Edit older) {}

    private final LeaseTable base;
    private final NavigableMap<Bytes, Edit> newest = new TreeMap<>();
    private final List<Edit> edits = new ArrayList<>();

    LeaseOverlay(LeaseTable base) {
        this.base = base;
    }

    public void add(Lease lease) {
        edit(LeaseKeys.lease(lease.id()), LeaseKeys.value(lease));
    }

    /** Removes a lease, whose keys must already be detached. */
    public void remove(long id) {
        edit(LeaseKeys.lease(id), null);
    }

    /** Moves a key from one lease to another; 0 means no lease. */
    void move(Bytes key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != 0) {
            edit(LeaseKeys.key(from, key), null);
        }
        if (to != 0) {
            edit(LeaseKeys.key(to, key), LeaseKeys.ATTACHED);
        }
    }

    private void edit(Bytes row, byte @Nullable [] value) {
        Edit edit = new Edit(row, value, newest.get(row));
        newest.put(row, edit);
        edits.add(edit);
    }

    void merge(LeaseOverlay later) {
        later.edits.forEach(edit -> edit(edit.row(), edit.value()));
    }

    /** Returns the number of changes so far. */
    int edits() {
        return edits.size();
    }

    void undoTo(int count) {
        for (int i = edits.size() - 1; i >= count; i--) {
            Edit undone = edits.remove(i);
            if (undone.older() == null) {
                newest.remove(undone.row());
            } else {
                newest.put(undone.row(), undone.older());
            }
        }
    }

    /** Returns the last change of each changed row. */
    NavigableMap<Bytes, Edit> newest() {
        return newest;
    }

    @Override
    public @Nullable Lease get(long id) {
        Edit edit = newest.isEmpty() ? null : newest.get(LeaseKeys.lease(id));
        if (edit == null) {
            return base.get(id);
        }
        return edit.value() == null ? null : LeaseKeys.decode(id, edit.value());
    }

    @Override
    public boolean keys(long id, Predicate<Bytes> wanted) {
        Set<Bytes> edited = new HashSet<>();
        NavigableSet<Bytes> attached = new TreeSet<>();
        Bytes first = Bytes.unsafeWrap(LeaseKeys.firstKey(id));
        for (Edit edit :
                newest.subMap(first, Bytes.unsafeWrap(LeaseKeys.afterKeys(id))).values()) {
            Bytes key = LeaseKeys.attached(edit.row().unsafeArray());
            edited.add(key);
            if (edit.value() != null) {
                attached.add(key);
            }
        }
        return base.keys(
                        id,
                        key -> takeUpTo(key, attached).stream().allMatch(wanted)
                                && (edited.contains(key) || wanted.test(key)))
                && attached.stream().allMatch(wanted);
    }

    private static List<Bytes> takeUpTo(Bytes key, NavigableSet<Bytes> keys) {
        if (keys.isEmpty() || keys.first().compareTo(key) > 0) {
            return List.of();
        }
        NavigableSet<Bytes> head = keys.headSet(key, true);
        List<Bytes> taken = List.copyOf(head);
        head.clear();
        return taken;
    }
}
