package io.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

/**
 * Runs the {@code cairn} command in the test's JVM, which saves more than a second of CPU time for each call. The output
 * lacks the log of the libraries, and the output of any program that the command starts.
 */
public final class CliInProcess {
    private CliInProcess() {}

    /** Asserts the exit code, and returns standard output and standard error together. */
    public static String run(int exitCode, String... args) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, UTF_8);
        int actual = Cairn.run(new Console(InputStream.nullInputStream(), both, both), Map.of(), args);
        assertEquals(exitCode, actual, output.toString(UTF_8));
        return output.toString(UTF_8);
    }

    /** Returns standard output. The command may fail only if it prints some. */
    public static String output(String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = new Console(
                InputStream.nullInputStream(), new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        int exitCode = Cairn.run(console, Map.of(), args);
        assertTrue(exitCode == 0 || out.size() > 0, () -> String.join(" ", args) + ": " + err.toString(UTF_8));
        return out.toString(UTF_8);
    }
}
