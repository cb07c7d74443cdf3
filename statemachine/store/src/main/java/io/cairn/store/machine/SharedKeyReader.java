package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.store.keys.KeyState;
import io.cairn.store.model.KeyValue;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Reads the keys of the key-value store, as a state machine sees them. */
record SharedKeyReader(KeyState state) implements Keys {
    @Override
    public @Nullable Bytes get(Bytes key) {
        KeyValue kv = state.get(key, state.revision());
        return kv == null ? null : kv.value();
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        try (KeyState.Cursor cursor = state.cursor(range, state.revision())) {
            boolean wanted = true;
            while (wanted && cursor.next()) {
                KeyValue kv = cursor.keyValue();
                wanted = visitor.test(kv.key(), kv.value());
            }
        }
    }
}
