package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.store.State.MetaState;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One entry's pending changes to users, roles and sessions, layered over the database. */
final class MetaOverlay implements MetaState {
    private final MetaState base;
    /** Changes of completed commands; an empty value is a deletion. */
    private final NavigableMap<Bytes, Optional<byte[]>> done = new TreeMap<>();
    /** Changes of the current command. */
    private final NavigableMap<Bytes, Optional<byte[]>> now = new TreeMap<>();

    MetaOverlay(MetaState base) {
        this.base = base;
    }

    /** Begins a command, keeping the previous command's changes. */
    void begin() {
        done.putAll(now);
        now.clear();
    }

    /** Discards the current command's changes. */
    void undo() {
        now.clear();
    }

    void put(Bytes key, byte[] row) {
        now.put(key, Optional.of(row));
    }

    void delete(Bytes key) {
        now.put(key, Optional.empty());
    }

    /** The rows that the entry changed, as they are now; an empty one is deleted. */
    Map<Bytes, Optional<byte[]>> changes() {
        begin();
        return done;
    }

    @Override
    public byte @Nullable [] row(Bytes key) {
        Optional<byte[]> changed = now.containsKey(key) ? now.get(key) : done.get(key);
        return changed == null ? base.row(key) : changed.orElse(null);
    }

    @Override
    public void rows(Bytes prefix, BiConsumer<Bytes, byte[]> visitor) {
        // A copy, since visitors change rows.
        Map<Bytes, Optional<byte[]>> changed = new TreeMap<>(done);
        changed.putAll(now);
        base.rows(prefix, (key, row) -> {
            if (!changed.containsKey(key)) {
                visitor.accept(key, row);
            }
        });
        changed.forEach((key, row) -> {
            if (key.startsWith(prefix) && row.isPresent()) {
                visitor.accept(key, row.get());
            }
        });
    }
}
