package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.ExitCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayedAppendInputTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        tomorrow | use a time such as 14:05 or 2027-12-24T14:05Z, or --delay for a duration
        10m      | use a time such as 14:05 or 2027-12-24T14:05Z, or --delay for a duration
        -10m     | has passed; give a date and a time, or --delay
        25:00    | "25:00" is not a valid time
        """)
    void shouldAdviseOnlyTheFormsThatADueTimeCanHave(String time, String advice) {
        CommandLineRun run =
                CommandLineRun.of("log", "append", "mails", "hello", "--at=" + time, "--endpoints=127.0.0.1:1");

        assertEquals(ExitCode.ERROR, run.exitCode());
        assertTrue(run.err().lines().findFirst().orElseThrow().endsWith(advice), run.err());
    }
}
