package io.cairn.tools.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure after which a retry may succeed, such as a timeout or an overloaded store. */
public final class TransientStorageException extends IOException {
    private static final long serialVersionUID = 1L;

    public TransientStorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
