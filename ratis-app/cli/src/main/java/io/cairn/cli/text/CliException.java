package io.cairn.cli.text;

/** Terminates the command with one line on standard error and an exit code. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    public CliException(int exitCode, String line) {
        super(line);
        this.exitCode = exitCode;
    }

    /** Creates an exception with the general exit code {@link ExitCode#ERROR}. */
    public CliException(String line) {
        this(ExitCode.ERROR, line);
    }

    /** Creates the exception for invalid arguments. */
    public static CliException badArguments(String line) {
        return new CliException(ExitCode.BAD_ARGS, line);
    }

    /** Creates the exception for an invalid argument, with the message of the failed validation. */
    public static CliException badArguments(IllegalArgumentException invalid) {
        return badArguments(String.valueOf(invalid.getMessage()));
    }

    public int exitCode() {
        return exitCode;
    }
}
