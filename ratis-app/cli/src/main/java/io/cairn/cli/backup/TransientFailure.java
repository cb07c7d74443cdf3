package io.cairn.cli.backup;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure that may pass by itself, such as a timeout or an overloaded store. */
final class TransientFailure extends IOException {
    private static final long serialVersionUID = 1L;

    TransientFailure(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
