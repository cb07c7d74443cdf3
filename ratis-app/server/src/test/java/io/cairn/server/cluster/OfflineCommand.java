package io.cairn.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.PeerJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs one of the server's offline commands in a separate process, as the CLI does. */
final class OfflineCommand {
    private OfflineCommand() {}

    /** Returns the command's output, which is kept in the directory. The command must succeed. */
    static String run(Class<?> main, Path directory, String... args) throws IOException {
        List<String> command = new ArrayList<>(PeerJvm.command(main.getName()));
        command.addAll(List.of(args));
        Path output = Files.createTempFile(directory, "command", ".out");
        try (ChildProcess process = new ChildProcess(main.getSimpleName())) {
            process.start(new ProcessBuilder(command), output);
            int exitCode = process.exitCode(Await.LONG.multipliedBy(2));
            String printed = Files.readString(output);
            assertEquals(0, exitCode, printed);
            return printed;
        }
    }
}
