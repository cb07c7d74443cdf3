package io.cairn.common.snapshot;

import java.io.IOException;

/** A snapshot does not match its manifest. Never used for other I/O errors (disk full, permission denied). */
public final class CorruptSnapshotException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final String reason;

    /** @param file the file's name as listed in the manifest, or the name of a file next to the manifest */
    public CorruptSnapshotException(String file, String reason) {
        super(file + ": " + reason);
        this.file = file;
        this.reason = reason;
    }

    /** Also records the exception that revealed the corruption. */
    public CorruptSnapshotException(String file, String reason, Throwable cause) {
        super(file + ": " + reason, cause);
        this.file = file;
        this.reason = reason;
    }

    /** Returns the name of the corrupt, missing or extra file, or {@code manifest} for the manifest itself. */
    public String file() {
        return file;
    }

    /** Returns a human-readable description of the problem. */
    public String reason() {
        return reason;
    }
}
