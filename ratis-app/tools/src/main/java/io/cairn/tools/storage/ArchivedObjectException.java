package io.cairn.tools.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The store has moved an object to a storage class such as Glacier. The object is intact, but cannot be read. */
final class ArchivedObjectException extends IOException {
    /** The problem of such a file, as scrub records and listings state it. */
    static final String PROBLEM = "is archived, and must be restored in the store first";

    private static final long serialVersionUID = 1L;

    ArchivedObjectException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns whether a file's problem, which may come from a scrub record, is only that it is archived. */
    static boolean explains(String problem) {
        return problem.contains(PROBLEM);
    }
}
