package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.KeyValue;
import io.cairn.chaos.history.Invocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a single key.
 *
 * @param version number of puts since the key was created, or 0 if it is absent
 * @param mod revision of the last put, used only to identify that put, not to order it
 */
record Register(ByteString value, long version, long mod) {
    static final Register ABSENT = new Register(ByteString.EMPTY, 0, 0);

    static Register of(List<KeyValue> kvs) {
        return kvs.isEmpty() ? ABSENT : of(kvs.get(0));
    }

    static Register of(KeyValue kv) {
        return new Register(kv.getValue(), kv.getVersion(), kv.getModRevision());
    }

    boolean exists() {
        return version > 0;
    }

    /** Returns a store that contains only this key. */
    ModelState state(ByteString key) {
        KeyValue kv = KeyValue.newBuilder()
                .setKey(key)
                .setValue(value)
                .setVersion(version)
                .setModRevision(mod)
                .build();
        return new ModelState() {
            @Override
            public @Nullable KeyValue get(ByteString requested) {
                return exists() && requested.equals(key) ? kv : null;
            }

            @Override
            public List<KeyValue> in(ModelRange range) {
                return exists() && range.contains(key) ? List.of(kv) : List.of();
            }
        };
    }

    /** One change to the key, or observation of it, by an operation. */
    interface Act {
        /** Returns the resulting state, or null if the action is impossible in the given state. */
        @Nullable
        Register on(Register before);
    }

    static Act saw(Register expected) {
        return before -> before.equals(expected) ? before : null;
    }

    static Act put(ByteString value, long mod) {
        return before -> new Register(value, before.version + 1, mod);
    }

    /**
     * Returns an action that deletes the key.
     *
     * @param was whether the key existed
     */
    static Act delete(boolean was) {
        return before -> before.exists() == was ? ABSENT : null;
    }

    /**
     * What one operation did to one key, atomically at some point between its call and its return.
     *
     * @param operation null for a lease expiry or a restore
     */
    record RegisterStep(@Nullable Invocation operation, long called, long returned, List<Register.Act> acts) {
        /** Returns the resulting state, or null if the step is impossible in the given state. */
        @Nullable
        Register on(Register before) {
            Register state = before;
            for (Register.Act act : acts) {
                state = act.on(state);
                if (state == null) {
                    return null;
                }
            }
            return state;
        }
    }
}
