package io.cairn.cli.text;

import io.cairn.common.Bytes;
import io.cairn.common.Printable;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Standard input, output and error. Standard output is buffered and flushed at the end of a command. */
public record Console(InputStream in, PrintStream out, PrintStream err) {
    private static final Path STANDARD_INPUT = Path.of("/proc/self/fd/0");

    public static Console ofProcess() {
        return new Console(System.in, stream(FileDescriptor.out), stream(FileDescriptor.err));
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        BufferedOutputStream buffer = new BufferedOutputStream(new FileOutputStream(descriptor));
        return new ProcessStream(buffer);
    }

    /** Tells the streams of this process from those that a program has passed in. */
    private static final class ProcessStream extends PrintStream {
        ProcessStream(BufferedOutputStream buffer) {
            super(buffer, false, StandardCharsets.UTF_8);
        }
    }

    /** Returns whether another program reads the output, and may end without having processed it. */
    public boolean writesToPipe() {
        return out instanceof ProcessStream && Terminal.isStandardOutputPipe();
    }

    /**
     * Reads the next bytes of standard input, and returns their number, or -1 at its end.
     *
     * @throws CliException if standard input cannot be read, for example because it is closed or a directory
     */
    public int read(byte[] buffer) {
        try {
            return in.read(buffer);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Like {@link #read}, but returns the rest of standard input. */
    public Bytes readAll() {
        try {
            return Bytes.unsafeWrap(in.readAllBytes());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private static CliException unreadable(IOException cause) {
        return new CliException(ExitCode.INVALID_INPUT, "cannot read standard input: " + cause.getMessage());
    }

    /** Writes a line of raw bytes: keys and values need not be text. */
    public void bytes(byte[] bytes) {
        out.write(bytes, 0, bytes.length);
        out.write('\n');
    }

    /** Writes a line. Always ends it with a line feed, like etcdctl. Control characters are escaped. */
    public void line(String text) {
        out.print(Printable.text(text));
        out.print('\n');
    }

    /** Writes a line to standard error at once, because it may report progress. The earlier output comes first. */
    public void error(String text) {
        out.flush();
        err.print(Printable.text(text));
        err.print('\n');
        err.flush();
    }

    /**
     * Flushes the output, and throws a {@link CliException} if it could not be written. This terminates a long-running
     * command whose output has been closed.
     */
    public void deliver() {
        err.flush();
        if (out.checkError()) {
            throw new CliException("cannot write to standard output");
        }
    }

    public void flush() {
        out.flush();
        err.flush();
    }

    /**
     * Returns whether standard input is a pipe or a file. On a terminal, a command with a missing argument should fail
     * instead of waiting for input, which would look like a hang.
     */
    // Java 25 returns no console without a terminal, and only the stream of the process can be one.
    @SuppressWarnings({"SystemConsoleNull", "ReferenceEquality"})
    public boolean hasInput() {
        if (in() != System.in) {
            return true;
        }
        try {
            return Files.exists(STANDARD_INPUT) ? isPipeOrFile(STANDARD_INPUT) : System.console() == null;
        } catch (IOException unreadable) {
            return System.console() == null;
        }
    }

    /** Returns whether a link in /proc/self/fd refers to a pipe or a file, including a file in /dev/shm. */
    static boolean isPipeOrFile(Path descriptor) throws IOException {
        return Files.isRegularFile(descriptor)
                || !Files.readSymbolicLink(descriptor).startsWith("/dev");
    }
}
