package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.cli.Cairn;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.PeerJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@code cairn} command in a JVM of its own. */
final class CliProcess {
    private CliProcess() {}

    /** Asserts the exit code and returns the output, which is also left in the directory. */
    static String run(Path directory, int exitCode, String... args) throws IOException {
        return run(directory, exitCode, command(List.of(args)));
    }

    static String run(Path directory, int exitCode, ProcessBuilder command) throws IOException {
        Path output = Files.createTempFile(directory, "cairn", ".out");
        try (ChildProcess process = new ChildProcess("cairn")) {
            process.start(command, output);
            int actual = process.exitCode(Await.LONG);
            assertEquals(exitCode, actual, Files.readString(output));
        }
        return Files.readString(output);
    }

    static ProcessBuilder command(List<String> args) {
        List<String> command = new ArrayList<>(PeerJvm.command(Cairn.class.getName()));
        command.addAll(args);
        return new ProcessBuilder(command);
    }
}
