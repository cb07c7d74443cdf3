package io.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.cli.text.Console;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;

/**
 * Runs the commands of formats.sh in one JVM. Each line of standard input has the arguments of one command, separated by
 * tabs. The response is a line with its exit code, and its output is in the files "out" and "err" of the given directory.
 */
final class Commands {
    private Commands() {}

    public static void main(String[] args) throws IOException {
        PrintStream responses = System.out;
        Cairn.configureProcess();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            responses.println(run(args[0], line.split("\t", -1)));
        }
    }

    private static int run(String directory, String[] command) throws IOException {
        try (PrintStream out = new PrintStream(directory + "/out", UTF_8);
                PrintStream err = new PrintStream(directory + "/err", UTF_8)) {
            return Cairn.run(new Console(InputStream.nullInputStream(), out, err), Map.of(), command);
        }
    }
}
