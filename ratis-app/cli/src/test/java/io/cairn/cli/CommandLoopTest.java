package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandLoopTest {
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @Test
    void shouldRespondWithOnlyTheExitCodeOfEachCommand(@TempDir Path directory) throws IOException {
        Path certificates = directory.resolve("with space");

        List<Integer> responses = run("version\nno-such-command\ncert\tca\t--dir=" + certificates + "\n");

        assertThat(responses).containsExactly(ExitCode.OK, ExitCode.ERROR, ExitCode.OK);
        assertThat(errors.toString(StandardCharsets.UTF_8)).contains("no-such-command");
        assertThat(certificates.resolve("ca.pem")).exists();
    }

    @Test
    void shouldRunABackgroundCommandWithoutReportingItsResult() throws IOException {
        assertThat(run("no-such-command\t&\n")).containsExactly(ExitCode.OK);

        Await.until(
                "the command has run",
                () -> errors.toString(StandardCharsets.UTF_8).contains("no-such-command"));
    }

    private List<Integer> run(String commands) throws IOException {
        ByteArrayOutputStream responses = new ByteArrayOutputStream();
        Console console = new Console(
                new ByteArrayInputStream(commands.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(responses, true, StandardCharsets.UTF_8),
                new PrintStream(errors, true, StandardCharsets.UTF_8));
        CommandLoop.run(console, InputStream.nullInputStream());
        return responses
                .toString(StandardCharsets.UTF_8)
                .lines()
                .map(Integer::valueOf)
                .toList();
    }
}
