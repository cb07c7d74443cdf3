package io.cairn.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the real etcdctl from {@link RealEtcd#BIN}, one process at a time. */
public final class Etcdctl {
    /**
     * The result of one run.
     *
     * @param out stdout, one character per byte
     * @param err stderr, one character per byte
     */
    public record Run(int exitCode, String out, String err) {}

    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    private final String endpoints;
    private final Path directory;

    /**
     * @param endpoints the endpoints, separated by commas
     * @param directory a dedicated directory for input and output files
     */
    public Etcdctl(String endpoints, Path directory) {
        this.endpoints = endpoints;
        this.directory = directory;
    }

    /** Splits a line into words. A quoted string is one word. */
    public static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        while (word.find()) {
            words.add(word.group(1) == null ? word.group(2) : word.group(1));
        }
        return words;
    }

    /** Returns the working directory. */
    public Path directory() {
        return directory;
    }

    /** Starts a command that runs indefinitely. The caller must terminate it. */
    public Process start(List<String> arguments, Path output) throws IOException {
        return builder(arguments)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start();
    }

    /** Runs a command. Fails if it does not exit in time. */
    public Run run(List<String> arguments, String input) throws IOException, InterruptedException {
        return run(arguments, input, EXIT_TIMEOUT, false);
    }

    /** Runs a non-terminating command for the given time and returns its output. */
    public Run runFor(Duration time, List<String> arguments) throws IOException, InterruptedException {
        return run(arguments, "", time, true);
    }

    private Run run(List<String> arguments, String input, Duration timeout, boolean endless)
            throws IOException, InterruptedException {
        Path in = Files.writeString(directory.resolve("in"), input);
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process process = builder(arguments)
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly().waitFor();
            if (!endless) {
                throw new AssertionError("etcdctl did not exit: " + arguments);
            }
        }
        return new Run(process.exitValue(), text(out), text(err));
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private ProcessBuilder builder(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                RealEtcd.binary("etcdctl").toString(),
                "--endpoints=" + endpoints,
                "--command-timeout=60s",
                "--dial-timeout=20s"));
        command.addAll(arguments);
        return new ProcessBuilder(command).directory(directory.toFile());
    }
}
