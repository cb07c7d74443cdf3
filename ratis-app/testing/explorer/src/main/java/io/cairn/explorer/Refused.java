package io.cairn.explorer;

/** Thrown when a step is skipped for a legitimate reason. The scenario continues. */
final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Refused(String reason) {
        super(reason, null, false, false);
    }

    static void unless(boolean condition, String reason) {
        if (!condition) {
            throw new Refused(reason);
        }
    }
}
