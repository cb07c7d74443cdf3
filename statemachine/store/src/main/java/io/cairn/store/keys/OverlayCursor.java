package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.keys.KeyOverlay.Change;
import io.cairn.store.model.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges a cursor with the changes that shadow it. */
final class OverlayCursor implements KeyState.Cursor {
    private final KeyState.Cursor below;
    private final List<Change> above;
    private int nextAbove;
    private @Nullable Bytes nextBelow;
    private Bytes key = Bytes.EMPTY;
    /** Set while the current key comes from {@code above}; {@code below} is then already at a later key. */
    private @Nullable KeyValue changed;

    private boolean onBelow;

    /**
     * Creates a cursor that shows the changes on top of the keys of another cursor.
     *
     * @param above the changes, in key order
     */
    OverlayCursor(KeyState.Cursor below, List<Change> above) {
        this.below = below;
        this.above = above;
        stepBelow();
    }

    private void stepBelow() {
        nextBelow = below.next() ? below.key() : null;
    }

    @Override
    public boolean next() {
        if (onBelow) {
            stepBelow();
        }
        while (nextAbove < above.size()) {
            Change change = above.get(nextAbove);
            int order = nextBelow == null ? 1 : nextBelow.compareTo(change.key());
            if (order < 0) {
                break;
            }
            if (order == 0) {
                stepBelow();
            }
            nextAbove++;
            if (change.kv() != null) {
                return moveTo(change.key(), change.kv());
            }
        }
        onBelow = false;
        return nextBelow != null && moveTo(nextBelow, null);
    }

    private boolean moveTo(Bytes next, @Nullable KeyValue from) {
        key = next;
        changed = from;
        onBelow = from == null;
        return true;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public KeyValue keyValue() {
        KeyValue kv = changed;
        return kv == null ? below.keyValue() : kv;
    }

    @Override
    public KeyValue withoutValue() {
        KeyValue kv = changed;
        return kv == null ? below.withoutValue() : kv.withoutValue();
    }

    @Override
    public void close() {
        below.close();
    }
}
