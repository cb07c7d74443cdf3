package io.cairn.cli.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.cli.CommandLineRun;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Printable;
import io.cairn.cli.traffic.TopCommand.LoadRate;
import io.cairn.client.admin.Traffic.Load;
import io.cairn.client.admin.Traffic.LoadRow;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the cases that need no cluster. scripts/dev/test/secure.sh runs the commands against a real cluster. */
class TrafficCommandsTest {
    private static final Bytes NAME = Bytes.utf8("a");

    @Test
    void shouldSumRatesOfPeersThatMeasuredDifferentPeriods() {
        Load one = new Load(
                Duration.ofSeconds(1),
                List.of(new LoadRow(NAME, 10, 1, 100, 200, 10, Duration.ofMillis(10), Duration.ofMillis(7))));
        Load other = new Load(
                Duration.ofSeconds(2),
                List.of(new LoadRow(NAME, 30, 2, 100, 200, 30, Duration.ofMillis(70), Duration.ofMillis(5))));
        LoadRate sum = new LoadRate(NAME, 25, 2, 150, 300, 40, Duration.ofMillis(80), Duration.ofMillis(7));
        assertEquals(List.of(sum), List.copyOf(LoadRate.merge(List.of(one, other))));
        assertEquals(Duration.ofMillis(2), sum.mean());
    }

    @Test
    void shouldKeepAKeyInOneFieldOfOneLine() {
        assertEquals("/a\\x20b\\x0a\\x5c\\xc3\\xa4", Printable.of("/a b\n\\ä"));
    }

    @Test
    void shouldRejectWrongFlagsBeforeItConnects() {
        assertEquals(
                ExitCode.BAD_FEATURE, CommandLineRun.of("top", "--by=colour").exitCode());
        assertEquals(
                ExitCode.BAD_FEATURE, CommandLineRun.of("top", "--sort-by=age").exitCode());
        assertEquals(
                ExitCode.BAD_ARGS, CommandLineRun.of("top", "--interval=1m").exitCode());
        assertEquals(
                ExitCode.BAD_ARGS, CommandLineRun.of("requests", "--limit=0").exitCode());
    }
}
