package io.cairn.statemachine;

import io.cairn.common.Preview;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Thrown by a {@link StateMachine} to reject a command or query. Nothing changes, and the caller gets the reason. */
public final class Rejection extends RuntimeException {
    /** The reason travels in a gRPC trailer of at most 8 KiB, where a character can take nine bytes. */
    public static final int REASON_LENGTH_MAX = 500;

    private static final long serialVersionUID = 1L;
    private static final Pattern CODE = Pattern.compile("([A-Z][A-Z0-9_]*): ");

    /** @param reason the reason for the caller; truncated to {@link #REASON_LENGTH_MAX} characters */
    public Rejection(String reason) {
        super(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)), null, false, false);
    }

    /**
     * Creates a rejection with a code that programs can test. The reason becomes, for example, {@code SOLD_OUT: seat 1A is taken}, which is
     * what clients in any language receive.
     *
     * @param code a constant whose name consists of capital letters, digits and underscores
     */
    @Preview
    public Rejection(Enum<?> code, String reason) {
        this(code.name() + ": " + reason);
        if (code().isEmpty()) {
            throw new IllegalArgumentException(
                    "the code of a rejection must be written in capital letters: " + code.name());
        }
    }

    /** The code that the reason begins with; empty if it has none. */
    @Preview
    public Optional<String> code() {
        Matcher code = CODE.matcher(reason());
        return code.lookingAt() ? Optional.of(code.group(1)) : Optional.empty();
    }

    /** Why the command or query was rejected. */
    public String reason() {
        return Objects.requireNonNull(getMessage());
    }
}
