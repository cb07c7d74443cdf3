package io.cairn.statemachine;

import io.cairn.common.Bytes;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} command's access to the store. Its changes become visible atomically, as one revision. Valid
 * only on the thread that runs the command, and only until the command returns. A command that exceeds the size limit
 * of a log entry is rejected as a whole, even if it catches the exception.
 */
public interface Transaction {
    /** Returns the key's value, or null if the key does not exist. */
    @Nullable
    Bytes get(Bytes key);

    /**
     * Writes a key and detaches it from any lease.
     *
     * @throws IllegalArgumentException the key is empty
     */
    void put(Bytes key, Bytes value);

    /** Deletes a key, if it is there. */
    void delete(Bytes key);

    /**
     * Visits keys and values in ascending order until the visitor returns false. The visitor may modify keys; the scan
     * still returns them as they were when it began.
     */
    void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor);
}
