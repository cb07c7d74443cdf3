package io.cairn.client;

import io.cairn.client.internal.RefusalDetail;
import io.cairn.common.Preview;
import io.cairn.statemachine.Rejection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A failed call. {@link #kind()} tells what went wrong, {@link #applied()} whether a write may have taken effect. */
public final class CairnException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final Applied applied;

    /** Public so that application tests can simulate failures. */
    public CairnException(Kind kind, Applied applied, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.applied = applied;
    }

    /** What went wrong. */
    public enum Kind {
        /** The requested revision is compacted. */
        COMPACTED,
        /** The requested revision does not exist yet. */
        FUTURE_REVISION,
        /** The requested records are trimmed. {@link #position()} is the log's first remaining position. */
        TRIMMED,
        /**
         * The position does not match the end of the log. {@link #position()} is the position of the next record to be
         * appended.
         */
        WRONG_POSITION,
        /** The log, or a log with unread records, was deleted. */
        DELETED,
        /** The reader's place is in a history that a restore has lost, or in another cluster. */
        OTHER_HISTORY,
        /** Another consumer has acquired the cursor, or it was reset, deleted, or restored from a backup. */
        FENCED,
        /** The request is invalid: an empty key, too many operations, a key put twice, … */
        INVALID_REQUEST,
        /** The request, or what it deletes or returns in one revision, exceeds the server's limit. */
        TOO_LARGE,
        /** There is no such lease or member. */
        NOT_FOUND,
        /** The state of the cluster does not allow the call. */
        FAILED_PRECONDITION,
        /** The store has reached its quota. Reads and deletes still work. */
        NO_SPACE,
        /** Members have different data, so the cluster rejects writes. */
        CORRUPT,
        /** The caller is not authenticated or lacks permission. */
        PERMISSION_DENIED,
        /** The server or this client has too many requests queued. */
        OVERLOADED,
        /** There is no leader, or it has just changed. */
        NO_LEADER,
        /** No endpoint could be reached, or the connection broke. */
        UNAVAILABLE,
        /** The deadline passed, on the client or on the server. */
        TIMEOUT,
        /** The server does not support this call. */
        UNIMPLEMENTED,
        /** The call was cancelled or its thread interrupted. */
        CANCELLED,
        /** The response to a write was lost, and the cluster can no longer resend it. See {@link #applied()}. */
        RESPONSE_LOST,
        /** The state machine rejected the command or query, or a log or a cursor rejected the write. The exception's message is the reason it gave. */
        REJECTED,
        /**
         * The state machine threw an exception other than a rejection, or a call exceeded a limit on what it reads, or
         * a query one on its time or its result.
         */
        MACHINE_FAILED,
        /** Any other failure, with the server's message. */
        INTERNAL
    }

    /** Whether a failed write took effect. Always NO for reads. */
    public enum Applied {
        /** The write did not and will not take effect. It is safe to retry. */
        NO,
        /** The write was sent, but its outcome is unknown. It may still take effect later. */
        UNKNOWN,
        /** The write took effect, but its response was lost or cannot be decoded. Do not retry. */
        YES
    }

    /** What went wrong. */
    public Kind kind() {
        return kind;
    }

    /** Whether the write took effect. */
    public Applied applied() {
        return applied;
    }

    /**
     * The log's first position for TRIMMED, and its next position for WRONG_POSITION. The exception's message ends with
     * this position.
     *
     * @throws IllegalStateException for any other kind
     */
    public long position() {
        if (kind != Kind.TRIMMED && kind != Kind.WRONG_POSITION) {
            throw new IllegalStateException("a failure of kind " + kind + " has no position", this);
        }
        String message = String.valueOf(getMessage());
        return Long.parseLong(message.substring(message.lastIndexOf(' ') + 1));
    }

    /**
     * Why the cluster refused a membership change or a leadership transfer, for example "n3 does not respond"; empty for
     * other failures. The message itself is etcd's fixed text. The wording may change in any version.
     */
    public String detail() {
        Throwable cause = getCause();
        while (cause instanceof CairnException) {
            cause = cause.getCause();
        }
        return cause instanceof RefusalDetail ? String.valueOf(cause.getMessage()) : "";
    }

    /**
     * The code with which the state machine rejected the command or query, for example {@code SOLD_OUT}; empty for a rejection without a code,
     * and for other failures. The message begins with this code. See {@link Rejection#Rejection(Enum, String)}.
     */
    @Preview
    public Optional<String> rejectionCode() {
        return kind == Kind.REJECTED ? new Rejection(String.valueOf(getMessage())).code() : Optional.empty();
    }

    /** Whether the failure is transient: the call may succeed later or on another endpoint. */
    public boolean isTransient() {
        return switch (kind) {
            case UNAVAILABLE, NO_LEADER, OVERLOADED, TIMEOUT -> true;
            default -> false;
        };
    }

    /** Appends a note to the usual text if the write's outcome is unknown. */
    @Override
    @SuppressWarnings("OverrideThrowableToString") // getMessage() must stay etcd's text, which programs match.
    public String toString() {
        return super.toString() + (applied == Applied.UNKNOWN ? " (it is unknown whether the write was applied)" : "");
    }
}
