package io.cairn.statemachine;

import java.util.Objects;

/** Thrown by a {@link StateMachine} to reject a command or query. Nothing changes, and the caller gets the reason. */
public final class Rejection extends RuntimeException {
    /** The reason travels in a gRPC trailer of at most 8 KiB, where a character can take nine bytes. */
    public static final int REASON_LENGTH_MAX = 500;

    private static final long serialVersionUID = 1L;

    /** @param reason the reason for the caller; truncated to {@link #REASON_LENGTH_MAX} characters */
    public Rejection(String reason) {
        super(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)), null, false, false);
    }

    /** Why the command or query was rejected. */
    public String reason() {
        return Objects.requireNonNull(getMessage());
    }
}
