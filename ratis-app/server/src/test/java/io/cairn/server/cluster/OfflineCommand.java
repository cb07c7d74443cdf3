package io.cairn.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.server.offline.OfflineMain;
import io.cairn.testkit.Await;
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
    static String run(Path directory, String... args) throws IOException {
        List<String> command = new ArrayList<>(PeerJvm.command(OfflineMain.class.getName()));
        command.addAll(List.of(args));
        Path output = Files.createTempFile(directory, "command", ".out");
        // Standard input stays an open pipe: the command takes its end for the death of its parent.
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Await.until(args[0] + " exits", Await.LONG.multipliedBy(2), () -> !process.isAlive());
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output);
        assertEquals(0, process.exitValue(), printed);
        return printed;
    }
}
