package io.cairn.cli.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether output goes to a terminal. */
public final class Terminal {
    private Terminal() {}

    /** Whether there is a terminal to prompt on. */
    @SuppressWarnings("SystemConsoleNull") // Only Java 22 to 24 return a console without a terminal.
    public static boolean isInteractive() {
        return System.console() != null;
    }

    public static boolean isStandardOutput() {
        return isAt(Path.of("/proc/self/fd/1"));
    }

    static boolean isStandardError() {
        return isAt(Path.of("/proc/self/fd/2"));
    }

    private static boolean isAt(Path descriptor) {
        try {
            String target = Files.readSymbolicLink(descriptor).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
