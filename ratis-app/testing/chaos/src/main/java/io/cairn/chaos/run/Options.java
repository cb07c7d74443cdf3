package io.cairn.chaos.run;

import io.cairn.chaos.fault.Fault;
import io.cairn.chaos.fault.Faults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The command-line options.
 *
 * @param home the directory that contains the scripts directory
 * @param directory the output directory for runs
 * @param runs the maximum number of runs
 * @param length the time after which no new run starts
 * @param seed the first run's seed, incremented for each later run
 * @param faults names of the faults to choose from
 * @param rate operations per second below which a run is inconclusive
 * @param peers the minimum cluster size, or 0 to let the seed decide
 * @param secure whether all clusters use TLS and authentication
 * @param keysOnly whether to leave out logs and the state machine, for builds that have neither
 * @param system the system under test
 * @param restarts rounds of restart measurements to do instead of runs, or 0 for none
 * @param pauses whether to measure the downtime during each lasting fault instead of runs
 * @param mutant the mutant to apply, or empty for none, "all" for each in turn
 */
record Options(
        Path home,
        Path directory,
        int runs,
        Duration length,
        long seed,
        List<String> faults,
        long rate,
        int peers,
        boolean secure,
        boolean keysOnly,
        SystemUnderTest system,
        int restarts,
        boolean pauses,
        String mutant) {
    /** Stands for all mutants. */
    static final String EACH = "all";

    /** Stands for all lasting faults. */
    private static final String LASTING = "lasting";

    private static final int RUNS = 10;

    /**
     * The default minimum number of operations per second. Below this rate, a fault affects too few requests for the
     * run to be meaningful.
     */
    private static final long RATE = 300;

    private static final Duration NO_LIMIT = Duration.ofDays(7);
    private static final int SEED_BOUND = 1_000_000;

    /** @throws IllegalArgumentException with a message that explains the correct usage */
    static Options of(Path home, Path directory, String... arguments) {
        int runs = -1;
        Duration length = NO_LIMIT;
        long seed = new Random().nextInt(SEED_BOUND);
        long rate = RATE;
        String mutant = "";
        int peers = 0;
        int restarts = 0;
        List<String> faults = List.of();
        SystemUnderTest system = SystemUnderTest.CAIRN;
        List<String> pairs = new ArrayList<>(List.of(arguments));
        boolean secure = pairs.remove("--secure");
        boolean pauses = pairs.remove("--pauses");
        boolean keysOnly = pairs.remove("--keys-only");
        for (int i = 0; i < pairs.size(); i += 2) {
            String flag = pairs.get(i);
            if (i + 1 == pairs.size()) {
                throw new IllegalArgumentException(flag + " needs a value");
            }
            String value = pairs.get(i + 1);
            switch (flag) {
                case "--runs" -> runs = (int) number(flag, value);
                case "--minutes" -> length = Duration.ofMinutes(number(flag, value));
                case "--seed" -> seed = number(flag, value);
                case "--faults" -> faults = faults(value);
                case "--mutant" -> mutant = value;
                case "--rate" -> rate = number(flag, value);
                case "--restarts" -> restarts = (int) number(flag, value);
                case "--peers" -> peers = peers(value);
                case "--system" -> system = SystemUnderTest.of(value);
                default -> throw new IllegalArgumentException("unknown flag " + flag);
            }
        }
        faults.forEach(name -> Faults.make(name, new Random(0)));
        MutantScenario.of(mutant);
        if (!mutant.isEmpty() && system != SystemUnderTest.CAIRN) {
            throw new IllegalArgumentException("--mutant needs --system cairn");
        }
        faults = faults.isEmpty() ? system.faults() : faults;
        if (!system.faults().containsAll(faults)) {
            throw new IllegalArgumentException(
                    "etcd does not support all of " + faults + "; it supports " + system.faults());
        }
        if (runs < 0) {
            runs = length.equals(NO_LIMIT) ? RUNS : Integer.MAX_VALUE;
        }
        return new Options(
                home, directory, runs, length, seed, faults, rate, peers, secure, keysOnly, system, restarts, pauses,
                mutant);
    }

    private static List<String> faults(String value) {
        return value.equals(LASTING)
                ? Faults.names().stream().filter(Faults::isLasting).toList()
                : List.of(value.split(","));
    }

    private static int peers(String value) {
        long peers = number("--peers", value);
        if (peers != Fault.PEERS && peers != Plan.PEERS_MAX) {
            throw new IllegalArgumentException(
                    "--peers is " + Fault.PEERS + " or " + Plan.PEERS_MAX + ", not " + value);
        }
        return (int) peers;
    }

    private static long number(String flag, String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(flag + " needs a number, not " + value, e);
        }
    }

    /** Returns whether the faults are the default, full list. */
    boolean allFaults() {
        return faults.equals(system.faults());
    }

    /** Returns the command that reproduces a run, including the earlier runs on the same cluster. */
    String commandToRepeat(long first, long which) {
        String chosen =
                allFaults() ? "" : " --faults " + (faults.equals(faults(LASTING)) ? LASTING : String.join(",", faults));
        String size = peers == 0 ? "" : " --peers " + peers;
        String pace = rate == RATE ? "" : " --rate " + rate;
        String control = system == SystemUnderTest.CAIRN ? "" : " --system etcd";
        String tls = secure ? " --secure" : "";
        return "scripts/dev/chaos.sh --runs " + (which - first + 1) + " --seed " + first + chosen + size + tls + pace
                + (keysOnly ? " --keys-only" : "") + control;
    }
}
