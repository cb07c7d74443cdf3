package io.cairn.cli.backup;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure that may pass by itself, such as a timeout or an overloaded store. */
final class TransientStoreException extends IOException {
    private static final long serialVersionUID = 1L;

    TransientStoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
