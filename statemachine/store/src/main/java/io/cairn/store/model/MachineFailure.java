package io.cairn.store.model;

import io.cairn.statemachine.Rejection;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Signals that a call of the state machine exceeded a limit, or stands for an earlier exception of which only the text
 * was stored.
 */
public final class MachineFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The packages whose stack frames do not show where the application's code failed. */
    private static final Pattern LIBRARY =
            Pattern.compile("(java|jdk|sun|com\\.sun|kotlin|(com\\.fasterxml|tools)\\.jackson|org\\.rocksdb"
                    + "|io\\.cairn\\.(common|json|junit|server|shaded|statemachine|store))\\..*");

    /**
     * The maximum length of a message. The message and its source location must together fit into the reason of a
     * {@link Rejection}.
     */
    private static final int MESSAGE_LENGTH_MAX = 350;

    /**
     * Creates a failure with the given stack trace.
     *
     * @param stack the stack trace of the state machine, which may be empty
     */
    public MachineFailure(String message, StackTraceElement... stack) {
        super(message);
        setStackTrace(stack);
    }

    /**
     * Describes what a state machine threw, with the line of its own code that is closest to the failure. Never throws.
     */
    public static String describe(Throwable thrown) {
        try {
            return describeUnguarded(thrown);
        } catch (RuntimeException | Error faultyMethod) {
            // The state machine may have overridden the exception's methods, so they can throw too.
            return thrown.getClass().getName();
        }
    }

    private static String describeUnguarded(Throwable thrown) {
        String what = thrown instanceof MachineFailure ? String.valueOf(thrown.getMessage()) : thrown.toString();
        String described = Stream.of(thrown.getStackTrace())
                .filter(frame -> !LIBRARY.matcher(frame.getClassName()).matches())
                .findFirst()
                .map(frame -> truncate(what, MESSAGE_LENGTH_MAX) + ", at " + frame.getClassName() + "."
                        + frame.getMethodName() + "(" + frame.getFileName() + ":" + frame.getLineNumber() + ")")
                .orElse(what);
        return truncate(described, Rejection.REASON_LENGTH_MAX);
    }

    private static String truncate(String text, int length) {
        return text.substring(0, Math.min(text.length(), length));
    }
}
