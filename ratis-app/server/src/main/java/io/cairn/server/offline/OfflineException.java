package io.cairn.server.offline;

/** Aborts the command with a one-line message for the operator. */
final class OfflineException extends Exception {
    private static final long serialVersionUID = 1L;

    OfflineException(String line) {
        super(line);
    }
}
