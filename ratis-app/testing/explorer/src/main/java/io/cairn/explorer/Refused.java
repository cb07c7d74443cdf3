package io.cairn.explorer;

/** A step did not take place, for a legitimate reason. The scenario goes on. */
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
