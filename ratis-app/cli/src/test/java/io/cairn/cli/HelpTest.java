package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.Console;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

@Tag("thorough")
class HelpTest {
    private static final CommandSpec ROOT =
            Cairn.commandLine(Console.ofProcess(), Map.of(), Subcommands.ALL).getCommandSpec();
    private static final Pattern OPTION_LINE = Pattern.compile("(?m)^  (?:-\\w, |    )--(?:\\[no-])?([a-z-]+)");

    static Stream<List<String>> subcommands() {
        return below(ROOT)
                .map(command -> List.of(command.qualifiedName().split(" ")))
                .map(words -> words.subList(1, words.size()));
    }

    private static Stream<CommandSpec> below(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .flatMap(child -> Stream.concat(Stream.of(child), below(child)));
    }

    @ParameterizedTest
    @MethodSource("subcommands")
    void shouldListOwnOptionsAndOnlyPointToGlobalOnes(List<String> path) {
        CommandSpec command = ROOT;
        for (String name : path) {
            command = command.subcommands().get(name).getCommandSpec();
        }
        Set<String> own = names(command);
        own.removeAll(names(ROOT));

        String help = help(path);

        assertEquals(own, listed(help), help);
        assertFalse(help.contains("--dial-timeout"), help);
        assertTrue(help.startsWith("Usage: " + command.qualifiedName() + " "), help);
        assertTrue(help.endsWith("see 'cairn --help'.\n"), help);
    }

    @Test
    void shouldListGlobalOptionsAtTheTopLevel() {
        String help = help(List.of());
        assertEquals(names(ROOT), listed(help));
        assertTrue(help.contains("--dial-timeout"), help);
        assertFalse(help.contains("see 'cairn --help'"), help);
    }

    @Test
    void shouldNameTheArgumentsOfACommand() {
        assertTrue(help(List.of("get")).startsWith("Usage: cairn get [OPTIONS] KEY [RANGE_END]\n"));
        assertTrue(
                help(List.of("user", "grant-role")).startsWith("Usage: cairn user grant-role [OPTIONS] USER ROLE\n"));
    }

    private static String help(List<String> path) {
        CommandLineRun run = CommandLineRun.of(
                Stream.concat(path.stream(), Stream.of("--help")).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.err());
        return run.out();
    }

    private static Set<String> names(CommandSpec command) {
        return command.options().stream().map(OptionSpec::longestName).collect(Collectors.toSet());
    }

    private static Set<String> listed(String help) {
        return OPTION_LINE
                .matcher(help)
                .results()
                .map(line -> "--" + line.group(1))
                .collect(Collectors.toSet());
    }
}
