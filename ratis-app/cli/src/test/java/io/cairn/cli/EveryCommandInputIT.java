package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.cli.command.BooleanFlags;
import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.tools.PointInTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Applies the rules for users' text to every command and option in picocli's model. The endpoint is malformed, so a
 * command that accepts its input fails on that, and connects to nothing.
 */
class EveryCommandInputIT {
    private static final String NOWHERE = "--endpoints=nowhere";
    private static final String ACCEPTED = "endpoint nowhere";
    private static final CommandLine ROOT = model();

    /** The commands that take any number of arguments. */
    private static final Set<String> VARIADIC = Set.of(
            "log append", "log read", "log redact", "submit", "query", "lock", "doctor", "recover", "snapshot create");

    /** The arguments with which a command reads standard input. */
    private static final Map<String, String> READERS = Map.of(
            "put",
            "key",
            "txn",
            "",
            "submit",
            "",
            "query",
            "",
            "log append",
            "orders",
            "log import",
            "-",
            "machine import",
            "--resume -",
            "user add",
            "ada",
            "user passwd",
            "ada");

    private static final Map<Class<?>, List<List<String>>> SYNONYMS = Map.of(
            Duration.class,
            List.of(List.of("48h", "2d", "1d 24h"), List.of("1.5s", "1500ms")),
            PointInTime.class,
            List.of(List.of("2020-01-02T00:00:00Z", "2020-01-02 UTC", "2020-01-02 01:00+01:00")),
            PointInTime.Time.class,
            List.of(List.of("2120-01-02T00:00:00Z", "2120-01-02 UTC", "2120-01-02 01:00+01:00")),
            boolean.class,
            List.of(List.of("true", "TRUE", "1", "t", "yes"), List.of("false", "F", "0", "off")));

    private static CommandLine model() {
        return Cairn.commandLine(Console.ofProcess(), Map.of(), Subcommands.ALL);
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().distinct().flatMap(EveryCommandInputIT::withSubcommands));
    }

    static Stream<Named<CommandSpec>> commands() {
        return withSubcommands(ROOT)
                .map(CommandLine::getCommandSpec)
                .filter(command -> command.userObject() instanceof CliCommand)
                .map(command -> Named.of(name(command), command));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("cairn ".length());
    }

    /** Returns the command's own options. One command stands in for all with the global options. */
    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .filter(option -> !option.inherited() || name(command).equals("get"));
    }

    private static Class<?> type(ArgSpec argument) {
        return argument.auxiliaryTypes()[0] == Boolean.class ? boolean.class : argument.auxiliaryTypes()[0];
    }

    /** Returns a command line with everything that picocli requires, in which one argument has the given value. */
    @SuppressWarnings("ReferenceEquality") // Two arguments can be equal.
    private static List<String> line(CommandSpec command, ArgSpec chosen, String value) {
        List<String> line = new ArrayList<>(List.of(name(command).split(" ")));
        for (ArgSpec argument : command.args()) {
            if (argument == chosen || argument.required()) {
                String text = argument == chosen ? value : sample(type(argument));
                line.add(argument instanceof OptionSpec option ? option.longestName() + "=" + text : text);
            }
        }
        return line;
    }

    private static String sample(Class<?> type) {
        if (type.isEnum()) {
            return type.getEnumConstants()[0].toString();
        }
        return type == Duration.class ? "1h" : "1";
    }

    private static CommandLineRun run(Map<String, String> environment, InputStream in, List<String> line) {
        return CommandLineRun.in(
                environment,
                in,
                Stream.concat(Stream.of(NOWHERE), line.stream()).toArray(String[]::new));
    }

    private static String error(List<String> line) {
        CommandLineRun run = run(Map.of(), InputStream.nullInputStream(), line);
        assertThat(run.exitCode()).as("%s", line).isNotZero();
        return run.err();
    }

    private static String error(Map<String, String> environment, String... line) {
        return run(environment, InputStream.nullInputStream(), List.of(line)).err();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldUseAllArgumentsOrNone(CommandSpec command) {
        if (!VARIADIC.contains(name(command))) {
            List<String> line = line(command, null, "");
            line.addAll(List.of("1", "2", "3", "4", "5"));
            assertThat(error(line)).as(name(command)).doesNotContain(ACCEPTED).doesNotContain("\tat ");
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldRejectPathsThatWereNotMeantLiterally(CommandSpec command) {
        command.args().stream().filter(argument -> type(argument) == Path.class).forEach(path -> {
            assertThat(error(line(command, path, "~/x"))).contains("~ is not expanded");
            assertThat(error(line(command, path, "$HOME/x"))).contains("variables are not expanded");
            assertThat(error(line(command, path, "x\r"))).contains("carriage return");
            assertThat(error(line(command, path, ""))).contains("is empty");
        });
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldRejectTheInvisiblePartsOfAFileInAnOption(CommandSpec command) {
        options(command)
                .filter(option -> type(option) == String.class)
                .filter(option -> !Set.of("--endpoints", "--password").contains(option.longestName()))
                .forEach(option -> {
                    assertThat(error(line(command, option, "x\r")))
                            .contains(option.longestName() + " ends with a carriage return");
                    assertThat(error(line(command, option, "\uFEFFx")))
                            .contains(option.longestName() + " has a byte order mark");
                });
    }

    @Test
    void shouldRejectEachVariableOfEtcdctlThatNothingOverrides() {
        options(ROOT.getSubcommands().get("get").getCommandSpec())
                .filter(option -> option.inherited() && !option.longestName().equals("--endpoints"))
                .forEach(option -> {
                    String variable = "ETCDCTL_"
                            + option.longestName()
                                    .substring(2)
                                    .replace('-', '_')
                                    .toUpperCase(Locale.ROOT);
                    assertThat(error(Map.of(variable, "x"), "get", "a"))
                            .contains(variable + " is set", option.longestName());
                    assertThat(error(Map.of(variable, ""), "get", "a")).contains(ACCEPTED);
                });
        assertThat(CommandLineRun.in(
                                Map.of("ETCDCTL_ENDPOINTS", "a", "CAIRN_KEY", "k"),
                                InputStream.nullInputStream(),
                                "get",
                                "a")
                        .err())
                .contains("ETCDCTL_ENDPOINTS is set");
        assertThat(error(Map.of("ETCDCTL_DISCOVERY_SRV", "x"), "get", "a")).contains("ETCDCTL_DISCOVERY_SRV is set");
        Map<String, String> overridden = Map.of(
                "ETCDCTL_API", "3",
                "ETCDCTL_ENDPOINTS", "x",
                "ETCDCTL_WRITE_OUT", "x",
                "ETCDCTL_USER", "x",
                "CAIRN_USER", "a:b");
        assertThat(error(overridden, "get", "a", "-w", "json")).contains(ACCEPTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CAIRN_USER", "CAIRN_CACERT", "CAIRN_CERT", "CAIRN_KEY"})
    void shouldNameTheInvisibleMistakeOfAVariableButNotItsValue(String variable) {
        Map.of(
                        "a:secret\r",
                        "carriage return",
                        "a:secret\n",
                        "line feed",
                        "\uFEFFa:secret",
                        "byte order mark",
                        "a:secret\uFFFD",
                        "not valid text")
                .forEach((value, cause) -> assertThat(error(Map.of(variable, value), "get", "a"))
                        .contains(variable, cause)
                        .doesNotContain("secret"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldRejectArgumentsThatTheJvmCouldNotDecode(CommandSpec command) {
        command.args().stream()
                .filter(argument -> !argument.inherited())
                .forEach(argument ->
                        assertThat(error(line(command, argument, "caf\uFFFD"))).contains("not valid text"));
    }

    @Test
    void shouldNameStandardInputIfItCannotBeRead() throws IOException {
        assertThat(commands()
                        .map(Named::getPayload)
                        .filter(EveryCommandInputIT::documentsStandardInput)
                        .map(EveryCommandInputIT::name))
                .containsExactlyInAnyOrderElementsOf(READERS.keySet());
        InputStream closed = InputStream.nullInputStream();
        closed.close();
        READERS.forEach((command, arguments) -> {
            CommandLineRun run = withUnusedEndpoint(closed, command + " " + arguments);
            assertThat(run.err()).as(command).contains("cannot read standard input");
            assertEquals(ExitCode.INVALID_INPUT, run.exitCode(), command);
        });
    }

    private static boolean documentsStandardInput(CommandSpec command) {
        Stream<String[]> texts = Stream.concat(
                Stream.<String[]>of(command.usageMessage().description()),
                command.args().stream().map(ArgSpec::description));
        // The command that `log read` or `log work` runs gets a record on its own standard input.
        return !Set.of("log read", "log work").contains(name(command))
                && texts.flatMap(Stream::of).anyMatch(text -> text.contains("standard input"));
    }

    /** Runs a command that reads its input after it has created a client, and must fail before its first request. */
    private static CommandLineRun withUnusedEndpoint(InputStream in, String line) {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return CommandLineRun.in(
                    Map.of(), in, ("--endpoints=127.0.0.1:" + silent.getLocalPort() + " " + line).split(" "));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        user add ada    | ISO-8859-1 | caf\u00e9~ | line 1 of standard input is not valid UTF-8
        user passwd ada | ISO-8859-1 | caf\u00e9~ | line 1 of standard input is not valid UTF-8
        user add ada    | UTF-8      | ~secret~   | there is no password on standard input
        user passwd ada | UTF-8      | \uFEFF~    | there is no password on standard input
        log append l    | UTF-16LE   | \uFEFFa~b~ | byte order mark of UTF-16
        log append l    | UTF-16BE   | \uFEFFa    | byte order mark of UTF-16
        """)
    void shouldNameWhatIsWrongWithStandardInput(String command, String encoding, String text, String cause) {
        byte[] input = text.replace("~", "\r\n").getBytes(Charset.forName(encoding));
        CommandLineRun run = withUnusedEndpoint(new ByteArrayInputStream(input), command);
        assertThat(run.err()).contains(cause);
        assertEquals(ExitCode.INVALID_INPUT, run.exitCode());
    }

    @Test
    void shouldAppendNothingFromAnEmptyFileWithAByteOrderMark() {
        InputStream mark = new ByteArrayInputStream("\uFEFF".getBytes(StandardCharsets.UTF_8));
        assertEquals(new CommandLineRun(0, "", ""), withUnusedEndpoint(mark, "log append l"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        member add $HOME --peer-urls=http://a:1               | is not a name
        member replace n1 --with=a/b=http://a:1               | is not a name
        backup restore b --all=x --initial-cluster=../a=a:1   | is not a name
        role grant-permission r read /app/*                   | a key is not a pattern
        role grant-permission r read /app/* --prefix          | a key is not a pattern
        role grant-permission r read /app/* /app/+            | endpoint nowhere
        user add ada --no-password --new-user-password=secret | cannot be combined
        log read l --since=1700000000                         | converts a Unix time
        """)
    void shouldRejectWhatWouldNotDoWhatItReads(String line, String cause) {
        assertThat(error(List.of(line.split(" ")))).contains(cause);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldAcceptTheSameSpellingsInEveryOption(CommandSpec command) {
        options(command).forEach(option -> {
            if (Set.of("DURATION", "TIME").contains(option.paramLabel())) {
                assertThat(type(option))
                        .as(option.longestName())
                        .isIn(Duration.class, PointInTime.class, PointInTime.Time.class);
            }
            for (List<String> same : SYNONYMS.getOrDefault(type(option), List.of())) {
                assertThat(same.stream()
                                .map(text -> parsed(option, line(command, option, text)))
                                .distinct())
                        .as("%s=%s", option.longestName(), same)
                        .hasSize(1);
            }
        });
    }

    private static String parsed(OptionSpec option, List<String> line) {
        ROOT.parseArgs(BooleanFlags.normalized(ROOT, line.toArray(String[]::new)));
        return Objects.toString(option.getValue());
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldLetTheLastValueOfASwitchCount(CommandSpec command) {
        options(command).filter(option -> type(option) == boolean.class).forEach(option -> {
            List<String> line = line(command, option, "true");
            assertEquals("true", parsed(option, line), option.longestName());
            line.add(option.longestName() + "=false");
            assertThat(parsed(option, line)).as(option.longestName()).isIn("false", "null");
        });
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldRepeatNoControlCharacterOfAnArgument(CommandSpec command) {
        command.args().stream().filter(argument -> !argument.inherited()).forEach(argument -> {
            List<String> line = line(command, argument, "\033[2J");
            // The unknown format keeps the commands that need no cluster from running.
            line.add("--write-out=\033[2J");
            assertThat(error(line)).doesNotContain("\033");
        });
    }
}
