package io.cairn.cli.text;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Ends the command with one line on standard error and an exit code. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    public CliException(int exitCode, String line) {
        super(line);
        this.exitCode = exitCode;
    }

    /** A failure with the general exit code. */
    public CliException(String line) {
        this(ExitCode.ERROR, line);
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

    /** The message, with the reason that the JDK expresses only by the type of the exception. */
    public static String describe(IOException e) {
        if (e instanceof AccessDeniedException) {
            return e.getMessage() + ": permission denied for the user " + System.getProperty("user.name");
        }
        if (e instanceof NoSuchFileException) {
            return e.getMessage() + ": no such file or directory";
        }
        if (e instanceof FileAlreadyExistsException) {
            return e.getMessage() + ": a file of that name exists";
        }
        boolean hasReason = e.getMessage() != null && (!(e instanceof FileSystemException f) || f.getReason() != null);
        return hasReason ? Objects.requireNonNull(e.getMessage()) : e.toString();
    }
}
