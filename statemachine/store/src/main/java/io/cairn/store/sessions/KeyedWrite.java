package io.cairn.store.sessions;

import io.cairn.store.model.Outcome;
import org.jspecify.annotations.Nullable;

/** A write that can have an idempotency key. */
public interface KeyedWrite {
    /**
     * Returns the outcome of the user's first write with the same key, or null if there was none or this write has no key.
     *
     * @throws io.cairn.store.entry.AbortException if the key was used for a different write
     */
    @Nullable
    Outcome firstOutcome(IdempotencyKeys keys, String user, long revision);
}
