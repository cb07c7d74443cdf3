package io.cairn.cli.text;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Standard input, output and error. Output is buffered and flushed at the end of a command. */
public record Console(InputStream in, PrintStream out, PrintStream err) {
    public static Console ofProcess() {
        return new Console(System.in, stream(FileDescriptor.out), stream(FileDescriptor.err));
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        BufferedOutputStream buffer = new BufferedOutputStream(new FileOutputStream(descriptor));
        return new PrintStream(buffer, false, StandardCharsets.UTF_8);
    }

    /** Writes a line of raw bytes: keys and values need not be text. */
    public void bytes(byte[] bytes) {
        out.write(bytes, 0, bytes.length);
        out.write('\n');
    }

    /** Writes a line. Always ends it with a line feed, like etcdctl. */
    public void line(String text) {
        out.print(text);
        out.print('\n');
    }

    public void error(String text) {
        err.print(text);
        err.print('\n');
    }

    /** Flushes and fails if the output was lost. Commands that run until interrupted end this way. */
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
}
