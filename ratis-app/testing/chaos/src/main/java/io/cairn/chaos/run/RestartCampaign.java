package io.cairn.chaos.run;

import static java.util.Objects.requireNonNull;

import io.cairn.chaos.fault.Fault;
import io.cairn.chaos.fault.Restarts;
import io.cairn.testkit.Loopback;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Measures how routine restarts affect clients, alternating with an etcd cluster for comparison. Not thread-safe. */
final class RestartCampaign {
    private static final int VIOLATIONS_PRINTED = 5;

    private final Options options;
    private final PrintStream out;

    RestartCampaign(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Prints a table of the pauses, and returns whether Cairn upheld all guarantees. */
    boolean run() throws IOException {
        Map<String, List<LongestPause>> cairn = new LinkedHashMap<>();
        Map<String, List<LongestPause>> etcd = new LinkedHashMap<>();
        boolean kept = true;
        try (ProbedCluster ours = begin(SystemUnderTest.CAIRN);
                ProbedCluster theirs = begin(SystemUnderTest.ETCD)) {
            for (int round = 0; round < options.restarts(); round++) {
                Map<String, Fault> ofEtcd = Restarts.all(true);
                for (Map.Entry<String, Fault> restart : Restarts.all(false).entrySet()) {
                    String what = restart.getKey();
                    if (restart.getValue().isSupported()) {
                        kept &= inject(ours, "cairn", what, restart.getValue(), cairn);
                        inject(theirs, "etcd", what, requireNonNull(ofEtcd.get(what)), etcd);
                    }
                }
            }
        }
        table(cairn, etcd).forEach(out::println);
        return kept;
    }

    private ProbedCluster begin(SystemUnderTest system) throws IOException {
        return new ProbedCluster(system, new Loopback(Fault.PEERS), options);
    }

    private boolean inject(
            ProbedCluster cluster, String name, String what, Fault fault, Map<String, List<LongestPause>> pauses) {
        List<String> broken = new ArrayList<>();
        LongestPause pause = cluster.inject(fault, broken);
        pauses.computeIfAbsent(what, first -> new ArrayList<>()).add(pause);
        out.printf("%-5s  %-40s  %s%n", name, what, pause);
        broken.stream().limit(VIOLATIONS_PRINTED).forEach(violation -> out.println("       " + violation));
        out.flush();
        return broken.isEmpty();
    }

    private static List<String> table(Map<String, List<LongestPause>> cairn, Map<String, List<LongestPause>> etcd) {
        List<String> lines = new ArrayList<>();
        lines.add("| seconds without | a write: Cairn | etcd | a linearizable read: Cairn | etcd |");
        lines.add("|---|---|---|---|---|");
        cairn.forEach((what, pauses) -> lines.add("| " + what
                + " | " + cell(pauses, LongestPause::writes)
                + " | " + cell(requireNonNull(etcd.get(what)), LongestPause::writes)
                + " | " + cell(pauses, LongestPause::reads)
                + " | " + cell(requireNonNull(etcd.get(what)), LongestPause::reads) + " |"));
        return lines;
    }

    /** Returns a table cell with the median pause, followed by the longest pause if there are several. */
    private static String cell(List<LongestPause> pauses, Function<LongestPause, Duration> of) {
        List<Duration> sorted = pauses.stream().map(of).sorted().toList();
        String median = LongestPause.seconds(sorted.get(sorted.size() / 2));
        return sorted.size() == 1 ? median : median + " (" + LongestPause.seconds(sorted.get(sorted.size() - 1)) + ")";
    }
}
