package io.cairn.chaos.run;

import io.cairn.chaos.cluster.ClusterTls;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.JournalJar;
import io.cairn.chaos.fault.Fault;
import io.cairn.testkit.Loopback;
import io.cairn.testkit.Network;
import io.cairn.testkit.NetworkNamespaces;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** This machine's capabilities and the one cluster currently running on it. Not thread-safe. */
final class TestEnvironment {
    /**
     * The JVM flags of the peers. The heap is small, so that three peers fit alongside the clients. Compiling early,
     * and only with the C1 compiler, more than doubles the throughput of peers that live for twenty seconds. Huge pages
     * help because faulting in many small pages is slow on some VMs. Everything else is unchanged, so that the prebuilt
     * class archive stays valid.
     */
    private static final List<String> JVM_FLAGS = List.of(
            "-Xms48m",
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThresholdScaling=0.05",
            "-XX:+UseTransparentHugePages");

    private final Options options;
    private final boolean namespaces = NetworkNamespaces.isSupported();
    private final Set<Network.Capability> capabilities;
    private final AtomicReference<Testbed> newest = new AtomicReference<>();

    TestEnvironment(Options options, PrintStream out) {
        this.options = options;
        if (!namespaces) {
            out.println("no network namespaces here (they need root and ip): peers run on loopback, without network"
                    + " faults");
        }
        try (Network network = network(Fault.PEERS)) {
            capabilities = Set.copyOf(network.capabilities());
        }
        List<String> unsupported = Plan.unsupported(options.faults(), capabilities);
        if (!unsupported.isEmpty()) {
            out.println("skipped, because this machine lacks privileges or tools (nft, loop devices, mkfs.ext4,"
                    + " libfaketime, strace): " + String.join(", ", unsupported));
        }
    }

    private Network network(int peers) {
        return namespaces ? new NetworkNamespaces(peers) : new Loopback(peers);
    }

    /** Returns whether one of these faults is possible on this machine. */
    boolean allows(List<String> faults) {
        return faults.stream().anyMatch(fault -> Plan.possible(fault, capabilities));
    }

    /** @param faults names of the faults to choose from */
    Plan plan(long seed, List<String> faults) {
        return Plan.of(seed, faults, capabilities, options.peers(), options.secure());
    }

    /**
     * Creates a cluster for the plan. The previous cluster must be closed.
     *
     * @param jvmFlags additional JVM flags for every peer
     * @param directory holds all of the cluster's files
     */
    Testbed createTestbed(Plan plan, List<String> jvmFlags, Path directory) throws IOException {
        RunDirectory files = RunDirectory.make(directory);
        Path home = options.system().home(options.home());
        List<String> allJvmFlags =
                Stream.concat(JVM_FLAGS.stream(), jvmFlags.stream()).toList();
        Network network = network(plan.peers());
        boolean secure = plan.secure() && options.system() == SystemUnderTest.CAIRN;
        ClusterTls tls =
                secure ? new ClusterTls(directory, network.addresses().get(0).host()) : null;
        List<String> flags = new ArrayList<>(plan.flags());
        if (!options.keysOnly() && options.system() == SystemUnderTest.CAIRN) {
            flags.add(JournalJar.write(directory));
        }
        ClusterUnderTest cluster = new ClusterUnderTest(directory, home, network, flags, allJvmFlags, tls);
        Testbed testbed = new Testbed(plan, options.rate(), cluster, directory, files);
        newest.set(testbed);
        return testbed;
    }

    /** Cleans up processes and the network when the harness is terminated. May be called from any thread. */
    void abandon() {
        Testbed testbed = newest.get();
        if (testbed != null) {
            testbed.abandon();
        }
    }
}
