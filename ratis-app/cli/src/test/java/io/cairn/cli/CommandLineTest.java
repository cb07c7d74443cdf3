package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.ExitCode;
import io.cairn.common.Version;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;

class CommandLineTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "get --foo a | 1 | Error: unknown flag: --foo | Run 'cairn get --help' for usage.",
                "gett a | 1 | Error: unknown command \"gett\" for \"cairn\"; did you mean get? | Run 'cairn --help'"
                        + " for usage.",
                "endpoint | 1 | Error: cairn endpoint needs a command: status, health, hashkv | Run 'cairn endpoint"
                        + " --help' for usage.",
                "get a --command-timeout 5 | 1 | Error: Invalid value for option '--command-timeout': invalid duration"
                        + " \"5\", expected a value such as 250ms, 5s or 168h | Run 'cairn get --help' for usage.",
            })
    void shouldPrintOneErrorLineAndAHelpHint(String command, int exitCode, String line, String hint) {
        CommandLineRun run = CommandLineRun.of(command.split(" "));
        assertEquals(line + "\n" + hint + "\n", run.err());
        assertEquals(exitCode, run.exitCode());
        assertEquals("", run.out());
    }

    @Test
    void shouldRejectAnUnknownFlagThatIsSetToFalse() {
        CommandLineRun run = CommandLineRun.of("lock", "l", "./deploy.sh", "--prune=false", "--endpoints=nowhere");
        assertTrue(run.err().startsWith("Error: unknown flag: --prune"), run.err());
    }

    @Test
    void shouldRejectABadEndpoint() {
        CommandLineRun run = CommandLineRun.of("get", "a", "--endpoints", "nowhere");
        assertEquals("Error: endpoint nowhere: want host:port\n", run.err());
        assertEquals(ExitCode.BAD_ARGS, run.exitCode());
    }

    @Test
    void shouldReportARefusedConnection() {
        CommandLineRun run = CommandLineRun.of("put", "a", "1", "--endpoints", "127.0.0.1:1", "--dial-timeout=100ms");
        assertEquals("Error: cannot reach 127.0.0.1:1: Connection refused\n", run.err());
        assertEquals(ExitCode.ERROR, run.exitCode());
    }

    @Test
    void shouldPrintItsVersion() {
        assertTrue(CommandLineRun.of("--version").out().startsWith("cairn version: " + Version.current() + "\n"));
        assertEquals(
                CommandLineRun.of("--version").out(),
                CommandLineRun.of("version").out());
    }

    @ParameterizedTest
    @CsvSource({"bash", "zsh"})
    void shouldPrintACompletionScript(String shell) {
        CommandLineRun run = CommandLineRun.of("completion", shell);
        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.out().contains("--key-space"), "knows the flags of bench");
        assertTrue(run.out().contains("complete -F _complete_cairn"), "registers itself");
    }

    @Test
    void shouldListEveryCommandByTaskBeforeTheGlobalOptions() {
        String help = CommandLineRun.of("--help").out();
        Set<String> commands = Subcommands.ALL.stream()
                .map(command -> command.getAnnotation(Command.class).name())
                .collect(Collectors.toSet());
        for (String command : commands) {
            int listed = help.indexOf("\n  " + command + " ");
            assertTrue(listed > 0 && listed < help.indexOf("--endpoints"), command + " in " + help);
        }
        assertTrue(CommandLineRun.of("snapshot", "list", "--help").out().contains("--cluster"));
    }

    @ParameterizedTest
    @CsvSource({"save, cairn backup save", "restore, cairn import etcd"})
    void shouldNameTheCommandThatDoesWhatEtcdsDoes(String command, String advice) {
        CommandLineRun run = CommandLineRun.of("snapshot", command, "snapshot.db", "--data-dir=new");
        assertEquals(128, run.exitCode());
        assertTrue(run.err().contains(advice), run.err());
    }

    @Test
    void shouldReportAnUnusableTlsFile() {
        CommandLineRun run = CommandLineRun.of("bench", "put", "--cacert=/nowhere/ca.pem");
        assertEquals(128, run.exitCode());
        assertTrue(run.err().contains("TLS cannot be set up: "), run.err());
    }

    @Test
    void shouldKeepFalseAsTheValueOfATextOption() {
        CommandLineRun run = CommandLineRun.of("bench", "put", "--consistency=false", "--clients=0");
        assertTrue(run.err().contains("unknown consistency flag \"false\""), run.err());
    }

    @Test
    void shouldNotTakeTheEndOfTheInputForAPassword() {
        CommandLineRun run = CommandLineRun.withInput("", "user", "passwd", "root");

        assertEquals(ExitCode.INVALID_INPUT, run.exitCode(), run.err());
    }
}
