package io.cairn.cli.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether a standard stream is a terminal. */
public final class Terminal {
    private static final int FILE_TYPE = 0xF000;
    private static final int FIFO = 0x1000;

    private Terminal() {}

    public static boolean isStandardInput() {
        return isAt(Path.of("/proc/self/fd/0"));
    }

    public static boolean isStandardOutput() {
        return isAt(Path.of("/proc/self/fd/1"));
    }

    static boolean isStandardOutputPipe() {
        try {
            return ((int) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & FILE_TYPE) == FIFO;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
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
