package io.cairn.tools;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A tool has rejected a request or has failed. The message is one line with the cause and advice for the operator. */
public final class ToolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean badArguments;

    public ToolException(String line) {
        this(line, null, false);
    }

    public ToolException(String line, Throwable cause) {
        this(line, cause, false);
    }

    private ToolException(String line, @Nullable Throwable cause, boolean badArguments) {
        super(line, cause);
        this.badArguments = badArguments;
    }

    /** Creates the exception for a request that is invalid regardless of the state of the cluster or the backups. */
    public static ToolException badArguments(String line) {
        return new ToolException(line, null, true);
    }

    /** Returns whether this exception was created by {@link #badArguments}. */
    public boolean hasBadArguments() {
        return badArguments;
    }

    /** Returns the error line for a failed call. Leaves etcd's own messages as they are, because scripts match them. */
    public static String describe(CairnException failure) {
        String message = String.valueOf(failure.getMessage());
        boolean unknown = failure.applied() == Applied.UNKNOWN && !message.startsWith("etcdserver: ");
        return unknown ? message + "; it is not known whether the write was applied" : message;
    }

    /** Returns the exception's message, adding the reason where the JDK expresses it only by the exception type. */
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
