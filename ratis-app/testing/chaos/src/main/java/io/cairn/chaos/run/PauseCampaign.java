package io.cairn.chaos.run;

import io.cairn.chaos.fault.Fault;
import io.cairn.chaos.fault.LastingFaults;
import io.cairn.testkit.Network;
import io.cairn.testkit.NetworkNamespaces;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures the longest pause of writes during each lasting fault, on a new cluster each. Not thread-safe. */
record PauseCampaign(Options options, PrintStream out) {
    /**
     * Prints a line with each fault's description, a tab and the pause in milliseconds. Returns whether this machine
     * supports all faults and Cairn upheld all guarantees.
     */
    boolean run() throws IOException {
        List<String> unsupported = unsupported();
        if (!unsupported.isEmpty()) {
            out.println("this machine lacks privileges or tools (root, nft, loop devices, mkfs.ext4, strace) for: "
                    + String.join("; ", unsupported));
            return false;
        }
        List<String> broken = new ArrayList<>();
        for (Map.Entry<String, Fault> fault : LastingFaults.all().entrySet()) {
            Network network = new NetworkNamespaces(Fault.PEERS);
            try (ProbedCluster cluster = new ProbedCluster(SystemUnderTest.CAIRN, network, options)) {
                LongestPause pause = cluster.inject(fault.getValue(), broken);
                out.println(fault.getKey() + "\t" + pause.writes().toMillis());
            }
        }
        broken.forEach(out::println);
        return broken.isEmpty();
    }

    private static List<String> unsupported() {
        Map<String, Fault> faults = LastingFaults.all();
        if (!NetworkNamespaces.isSupported()) {
            return List.copyOf(faults.keySet());
        }
        try (Network network = new NetworkNamespaces(Fault.PEERS)) {
            return faults.entrySet().stream()
                    .filter(fault -> !Plan.possible(fault.getValue(), network.capabilities()))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }
}
