package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.fault.Faults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OptionsTest {
    private static final Path HOME = Path.of("home");
    private static final Path DIRECTORY = Path.of("folder");

    @Test
    void shouldReadEveryFlag() {
        String line =
                "--runs 3 --seed 42 --minutes 7 --faults wipe,loss --rate 50 --peers 5 --secure --keys-only --restarts"
                        + " 2 --pauses --mutant reply-before-commit";
        Options options = Options.of(HOME, DIRECTORY, line.split(" "));
        assertEquals(
                new Options(
                        HOME,
                        DIRECTORY,
                        3,
                        Duration.ofMinutes(7),
                        42,
                        List.of("wipe", "loss"),
                        50,
                        5,
                        true,
                        true,
                        SystemUnderTest.CAIRN,
                        2,
                        true,
                        "reply-before-commit"),
                options);
    }

    @Test
    void shouldNotLimitTheRunsWhenOnlyMinutesAreGiven() {
        assertEquals(
                Integer.MAX_VALUE, Options.of(HOME, DIRECTORY, "--minutes", "1").runs());
        assertEquals(10, Options.of(HOME, DIRECTORY).runs());
    }

    @Test
    void shouldUseOnlyFaultsThatEtcdSupports() {
        Options options = Options.of(HOME, DIRECTORY, "--system", "etcd", "--seed", "1");
        assertEquals(SystemUnderTest.ETCD, options.system());
        options.faults().forEach(name -> Faults.make(name, new Random(0)));
        assertFalse(options.faults().contains("wipe"));
        assertEquals("scripts/dev/chaos.sh --runs 1 --seed 1 --system etcd", options.commandToRepeat(1, 1));
        assertTrue(wrong("--system", "etcd", "--faults", "wipe").contains("pause-leader"));
        assertEquals("unknown system redis; expected one of: cairn, etcd", wrong("--system", "redis"));
    }

    @Test
    void shouldExplainInvalidFlags() {
        assertTrue(wrong("--faults", "earthquake").contains("kill-leader"), "lists what there is");
        assertTrue(wrong("--mutant", "godzilla").contains("read-without-barrier"), "lists what there is");
        assertEquals("--runs needs a number, not many", wrong("--runs", "many"));
        assertEquals("--peers is 3 or 5, not 4", wrong("--peers", "4"));
        assertEquals("unknown flag --walk", wrong("--walk", "1"));
        assertEquals("--seed needs a value", wrong("--seed"));
    }

    private static String wrong(String... arguments) {
        return assertThrows(IllegalArgumentException.class, () -> Options.of(HOME, DIRECTORY, arguments))
                .getMessage();
    }

    @Test
    void shouldPrintTheLineThatRepeatsARun() {
        assertEquals(
                "scripts/dev/chaos.sh --runs 1 --seed 44",
                Options.of(HOME, DIRECTORY, "--seed", "42").commandToRepeat(44, 44));
        assertEquals(
                "scripts/dev/chaos.sh --runs 1 --seed 42 --secure --keys-only",
                Options.of(HOME, DIRECTORY, "--secure", "--keys-only").commandToRepeat(42, 42));
        assertEquals(
                "scripts/dev/chaos.sh --runs 1 --seed 42 --peers 3",
                Options.of(HOME, DIRECTORY, "--peers", "3").commandToRepeat(42, 42));
        assertEquals(
                "scripts/dev/chaos.sh --runs 1 --seed 42 --rate 30",
                Options.of(HOME, DIRECTORY, "--rate", "30").commandToRepeat(42, 42));
        assertEquals(
                "scripts/dev/chaos.sh --runs 1 --seed 42 --faults wipe,loss",
                Options.of(HOME, DIRECTORY, "--faults", "wipe,loss").commandToRepeat(42, 42));
    }

    @Test
    void shouldRepeatEarlierRunsOnTheSameCluster() {
        assertEquals(
                "scripts/dev/chaos.sh --runs 4 --seed 41",
                Options.of(HOME, DIRECTORY, "--seed", "40").commandToRepeat(41, 44));
    }
}
