package io.cairn.consensus;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;

/**
 * Why a peer keeps failing to take a snapshot, or to purge its Raft log.
 *
 * @param message the last error
 */
public record SnapshotFailure(Cause cause, String message) {
    /** The kinds of errors, which call for different remedies. */
    public enum Cause {
        DISK_FULL,
        PERMISSION,
        MISSING_FILE,
        IO_ERROR,
        INTERNAL;

        /** Returns the value of the metric's label. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static SnapshotFailure of(Throwable error) {
        return new SnapshotFailure(causeOf(error), error.toString());
    }

    private static Cause causeOf(Throwable error) {
        // Java has no exception types for ENOSPC, EDQUOT, EROFS and EPERM.
        String text = String.valueOf(error.getMessage());
        if (text.contains("No space left") || text.contains("quota exceeded")) {
            return Cause.DISK_FULL;
        }
        if (error instanceof AccessDeniedException || text.contains("Read-only") || text.contains("not permitted")) {
            return Cause.PERMISSION;
        }
        if (error instanceof NoSuchFileException) {
            return Cause.MISSING_FILE;
        }
        return error instanceof IOException ? Cause.IO_ERROR : Cause.INTERNAL;
    }

    /** Describes the failure as a clause that follows the peer's name. */
    public String describe() {
        return "cannot take snapshots or purge its Raft log: " + message;
    }
}
