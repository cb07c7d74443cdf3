package io.cairn.cli;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnException;
import io.cairn.common.concurrent.DaemonThreads;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Runs a sequence of commands in one JVM for {@code scripts/prepare.sh}, which would otherwise spend much of its time on
 * starting JVMs. It is not a stable interface.
 *
 * <p>Each line of standard input holds the arguments of one command, separated by tabs. The response is a line with the
 * command's exit code. If a line ends with {@code &}, the command runs in the background, and the response is 0. The
 * output of the commands is discarded, and their errors go to standard error. The line {@code train ENDPOINT SECONDS} runs the {@link Training}.
 */
final class CommandLoop {
    private static final String BACKGROUND = "\t&";

    private CommandLoop() {}

    /**
     * Runs commands until standard input ends, and then terminates those that still run in the background.
     *
     * @param args the path of the file or named pipe that the commands read as their standard input
     */
    public static void main(String[] args) throws IOException {
        Cairn.configureProcess();
        try (InputStream input = new FileInputStream(args[0])) {
            run(Console.ofProcess(), input);
        }
        System.exit(ExitCode.OK);
    }

    static void run(Console console, InputStream input) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(console.in(), StandardCharsets.UTF_8));
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Console silent = new Console(input, discarded, console.err());
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            console.line(Integer.toString(execute(silent, line)));
            console.flush();
        }
    }

    private static int execute(Console console, String line) {
        if (line.endsWith(BACKGROUND)) {
            String command = line.substring(0, line.length() - BACKGROUND.length());
            DaemonThreads.start("background-command", () -> execute(console, command));
            return ExitCode.OK;
        }
        String[] words = line.split("\t");
        return words[0].equals("train")
                ? train(console, words[1], Duration.ofSeconds(Long.parseLong(words[2])))
                : Cairn.run(console, words);
    }

    private static int train(Console console, String endpoint, Duration time) {
        try {
            Training.run(endpoint, time);
            return ExitCode.OK;
        } catch (CairnException | InterruptedException e) {
            console.err().println("the training has failed: " + e);
            return ExitCode.ERROR;
        }
    }
}
