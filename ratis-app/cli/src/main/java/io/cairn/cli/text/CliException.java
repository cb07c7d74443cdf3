package io.cairn.cli.text;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;

/** Ends the command with one line on standard error and an exit code. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    public CliException(int exitCode, String line) {
        super(line);
        this.exitCode = exitCode;
    }

    /** The arguments are wrong. */
    public static CliException badArguments(String line) {
        return new CliException(ExitCode.BAD_ARGS, line);
    }

    /** An argument failed the validation that threw this exception. */
    public static CliException badArguments(IllegalArgumentException invalid) {
        return badArguments(String.valueOf(invalid.getMessage()));
    }

    public int exitCode() {
        return exitCode;
    }

    /** The error line for a failed call. Leaves etcd's own messages as they are, because scripts match them. */
    public static String describe(CairnException failure) {
        String message = String.valueOf(failure.getMessage());
        boolean unknown = failure.applied() == Applied.UNKNOWN && !message.startsWith("etcdserver: ");
        return unknown ? message + "; it is not known whether the write was applied" : message;
    }
}
