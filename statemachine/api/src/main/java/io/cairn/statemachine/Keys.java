package io.cairn.statemachine;

import io.cairn.common.Bytes;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Read access to keys and their values. An instance is valid only during the call that received it, and only on that
 * call's thread.
 */
public interface Keys {
    /** Returns the key's value, or null if the key does not exist. */
    @Nullable
    Bytes get(Bytes key);

    /**
     * Visits keys and values in ascending order until the visitor returns false. The visitor may modify keys, but the
     * scan still returns them as they were when the scan began.
     */
    void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor);
}
