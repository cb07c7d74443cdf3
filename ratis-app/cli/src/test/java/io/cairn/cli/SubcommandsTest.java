package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.cli.kv.PutCommand;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubcommandsTest {
    @ParameterizedTest
    @ValueSource(strings = {"put a b", "put get status", "--endpoints=a:1 --user=get put --help"})
    void shouldBuildOnlyTheCommandThatIsNamed(String arguments) {
        assertEquals(List.of(PutCommand.class), Subcommands.neededFor(arguments.split(" ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "putt", "--help put", "--help=true put", "--user put get a", "completion bash"})
    void shouldBuildAllCommandsIfAnyOfThemMayBeNeeded(String arguments) {
        assertEquals(Subcommands.ALL, Subcommands.neededFor(arguments.split(" ")));
    }
}
