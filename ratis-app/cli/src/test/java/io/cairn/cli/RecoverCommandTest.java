package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the argument validation of {@code cairn recover}, and its messages for failures that occur later. */
class RecoverCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "recover | cairn recover needs a command: inspect, commit, standby",
                "recover inspect | Missing required parameter: 'DIR'",
                "recover commit d | Missing required option: '--initial-cluster=n1=http://…'",
                "recover commit d --initial-cluster n1=http://h:1 | give --all DATA-ROOT, or --name NAME and"
                        + " --data-dir DIR",
                "recover commit d --initial-cluster n1=h --all x | 'h' is not http://HOST:PORT; write for example"
                        + " http://127.0.0.1:2380",
                "recover commit d --initial-cluster n1=http://h:1 --all x --lose-entries 3 | --lose-entries requires"
                        + " --from",
                "recover commit d --initial-cluster n1=http://h:1 --all x --bump-revision -1 | --bump-revision: must"
                        + " not be negative",
                "recover commit d --initial-cluster n1=http://h:1 --name n2 --data-dir x | --initial-cluster has no"
                        + " member named n2",
            })
    void shouldRejectInOneLine(String command, String error) {
        CommandLineRun run = CommandLineRun.of(command.split(" "));
        assertEquals("Error: " + error, run.err().lines().findFirst().orElse(""), run.err());
        assertTrue(run.exitCode() != 0);
        assertEquals("", run.out());
    }

    @Test
    void shouldPrintTheRejectionOfATool(@TempDir Path directory) {
        CommandLineRun run = CommandLineRun.of("recover", "inspect", directory.toString());

        assertTrue(run.err().contains("is not the data directory of a peer"), run.err());
        assertEquals(ExitCode.ERROR, run.exitCode());
    }

    @Test
    void shouldRejectTheFutureAndAPointInTimeOfASnapshotFile(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("etcd.db"));
        for (List<String> args : List.of(
                List.of(directory.toString(), "--at=2999-01-01T00:00:00Z", "is in the future"),
                List.of(file.toString(), "--at=5", "--at needs a location with backups"))) {
            CommandLineRun run = CommandLineRun.of(
                    "backup",
                    "restore",
                    "--initial-cluster=n1=http://h:1",
                    args.get(0),
                    args.get(1),
                    "--all=" + directory.resolve("new"));
            assertNotEquals(ExitCode.OK, run.exitCode(), run.err());
            assertTrue(run.err().contains(args.get(2)), run.err());
        }
    }
}
