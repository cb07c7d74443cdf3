package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.Await;
import io.cairn.testkit.Checkout;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.PeerProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs {@code cairn} command lines as an operator types them. {@code sh} splits each line, so the advice in an error
 * message can be run verbatim. Closing the shell kills the commands that still run.
 */
final class OperatorShell implements AutoCloseable {
    /** The class path of the tests lacks the AWS SDK, so commands with {@code s3://} need a built distribution. */
    private static final Path S3_LIBRARIES = Checkout.ROOT.resolve("ratis-app/target/cairn/lib/s3/*");

    private final Path directory;
    private final Map<String, String> environment;
    private final List<Job> jobs;

    /** A command that has been started. Its standard output and standard error go to one file. */
    record Job(ChildProcess process, Path file) {
        String output() {
            try {
                // Values may be binary, and Files.readString rejects invalid UTF-8.
                return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        int exitCode() {
            return process.exitCode(Await.LONG);
        }

        void awaitOutput(String text) {
            Await.until(() -> "'" + text + "' in:\n" + output(), Await.LONG, () -> output().contains(text));
        }
    }

    /** @param directory the working directory, which also holds the output and the cache of the commands */
    OperatorShell(Path directory) {
        this(directory, Map.of("XDG_CACHE_HOME", directory.resolve("cache").toString()), new ArrayList<>());
    }

    private OperatorShell(Path directory, Map<String, String> environment, List<Job> jobs) {
        this.directory = directory;
        this.environment = environment;
        this.jobs = jobs;
    }

    /** Returns a shell with one more environment variable. An empty value unsets the variable. */
    OperatorShell with(String name, Object value) {
        Map<String, String> changed = new HashMap<>(environment);
        changed.put(name, value.toString());
        return new OperatorShell(directory, changed, jobs);
    }

    /** Returns a shell whose commands connect to these peers. */
    OperatorShell at(List<PeerProcess> peers) {
        return with(
                "CAIRN_ENDPOINTS",
                peers.stream().map(peer -> peer.address().clientUrl()).collect(Collectors.joining(",")));
    }

    Job start(String line) throws IOException {
        ProcessBuilder command = CliProcess.command(List.of("--command-timeout=30s", "--dial-timeout=30s"));
        int classPath = command.command().indexOf("-cp") + 1;
        command.command().set(classPath, command.command().get(classPath) + File.pathSeparator + S3_LIBRARIES);
        command.command().addAll(0, List.of("sh", "-c", "exec \"$@\" " + line, "cairn"));
        command.environment().putAll(environment);
        command.environment().values().removeIf(String::isEmpty);
        Job job = new Job(new ChildProcess("cairn " + line), Files.createTempFile(directory, "cairn", ".out"));
        jobs.add(job);
        job.process().start(command.directory(directory.toFile()), job.file());
        return job;
    }

    /** Returns the output of a command that must succeed. */
    String ok(String line) throws IOException {
        return exits(0, line);
    }

    /** Returns the output of a command that must have this exit code. */
    String exits(int exitCode, String line) throws IOException {
        Job job = start(line);
        assertThat(job.exitCode())
                .as(() -> "cairn " + line + "\n" + job.output())
                .isEqualTo(exitCode);
        return job.output();
    }

    /** Returns the output of a command that must fail. */
    String fails(String line) throws IOException {
        Job job = start(line);
        assertThat(job.exitCode())
                .as(() -> "cairn " + line + "\n" + job.output())
                .isNotZero();
        return job.output();
    }

    /** Runs a command once, and returns whether it succeeded. */
    boolean succeeds(String line) throws IOException {
        return start(line).exitCode() == 0;
    }

    /** Repeats a command until it succeeds. */
    void awaitOk(String line) {
        Await.passes(() -> ok(line));
    }

    /** Repeats a command, whatever its exit code, until its output matches. {@code ^} and {@code $} match at each line. */
    String awaitOutput(String line, String regex) {
        return Await.value(
                "'" + regex + "' in the output of cairn " + line,
                () -> {
                    Job job = start(line);
                    job.exitCode();
                    return job.output();
                },
                Pattern.compile(regex, Pattern.MULTILINE).asPredicate());
    }

    /**
     * Returns the arguments of the first {@code cairn} command that the text quotes in backticks and that begins with
     * these words.
     */
    static String advice(String text, String words) {
        return find(text, "`cairn (" + words + "[^`]*)`");
    }

    /** Returns the first group of the first match. */
    static String find(String text, String regex) {
        Matcher match = Pattern.compile(regex, Pattern.MULTILINE).matcher(text);
        assertThat(match.find()).as("'%s' in:%n%s", regex, text).isTrue();
        return match.group(1);
    }

    /** Enables authentication with the user root, and returns a shell that logs in as that user. */
    OperatorShell asNewRoot() throws IOException {
        ok("user add root:secret");
        ok("user grant-role root root");
        ok("auth enable");
        return with("CAIRN_USER", "root:secret");
    }

    @Override
    public void close() {
        jobs.forEach(job -> job.process().close());
    }
}
