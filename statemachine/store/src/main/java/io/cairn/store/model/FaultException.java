package io.cairn.store.model;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a bug or corruption has left the state unknown. The process must stop and report the one-line message.
 */
public final class FaultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean corrupt;

    public FaultException(String message) {
        super(message);
        this.corrupt = false;
    }

    public FaultException(String message, Throwable cause) {
        super(message, cause);
        this.corrupt = false;
    }

    private FaultException(String message, @Nullable Throwable cause, boolean corrupt) {
        super(message, cause);
        this.corrupt = corrupt;
    }

    /** Creates a fault for store files that are corrupt or unreadable. */
    public static FaultException corruption(String message, @Nullable Throwable cause) {
        return new FaultException(message, cause, true);
    }

    /** Returns whether the cause is the store's files or the underlying disk. */
    public boolean isCorruption() {
        return corrupt;
    }
}
