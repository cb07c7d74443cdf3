package io.cairn.simulation;

/** It is an error, so that the code under test does not handle it. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    final Check check;

    Violation(Check check, String message, Throwable cause) {
        super(check + ": " + message, cause);
        this.check = check;
    }
}
