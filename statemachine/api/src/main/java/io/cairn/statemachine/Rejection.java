package io.cairn.statemachine;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Thrown by a {@link StateMachine} to reject a command or query. A rejected command changes nothing, and the caller
 * receives the reason.
 *
 * <pre>{@code
 * if (balance < amount) {
 *     throw new Rejection("insufficient funds");
 * }
 * }</pre>
 */
public final class Rejection extends RuntimeException {
    /**
     * The maximum length of a reason, in characters. The reason is sent in a gRPC trailer of at most 8 KiB. The
     * trailer's encoding can take up to nine bytes per character.
     */
    public static final int REASON_LENGTH_MAX = 500;

    private static final long serialVersionUID = 1L;
    private static final Pattern CODE = Pattern.compile("([A-Z][A-Z0-9_]*): ");

    /**
     * Creates a rejection.
     *
     * @param reason the reason for the caller, which is truncated to {@link #REASON_LENGTH_MAX} characters
     */
    public Rejection(String reason) {
        super(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)), null, false, false);
    }

    /**
     * Creates a rejection with a code that applications can test for. The code is prepended to the reason, as in
     * {@code SOLD_OUT: seat 1A is taken}. Clients in any language receive this text.
     *
     * @param code a constant whose name begins with a capital letter and consists of capital letters, digits and
     *     underscores
     * @throws IllegalArgumentException if the constant's name does not have this form
     */
    public Rejection(Enum<?> code, String reason) {
        this(code.name() + ": " + reason);
        if (code().isEmpty()) {
            throw new IllegalArgumentException(
                    "the code of a rejection must be written in capital letters: " + code.name());
        }
    }

    /** Returns the code at the beginning of the reason, or empty if the reason has no code. */
    public Optional<String> code() {
        Matcher code = CODE.matcher(reason());
        return code.lookingAt() ? Optional.of(code.group(1)) : Optional.empty();
    }

    /** Returns the reason why the command or query was rejected. */
    public String reason() {
        return Objects.requireNonNull(getMessage());
    }
}
