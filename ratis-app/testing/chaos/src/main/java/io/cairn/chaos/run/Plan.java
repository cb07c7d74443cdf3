package io.cairn.chaos.run;

import io.cairn.chaos.fault.Fault;
import io.cairn.chaos.fault.Faults;
import io.cairn.testkit.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The plan for one run, determined by the seed and the list of faults.
 *
 * @param kinds names of the faults, in order
 * @param faults one for each name
 * @param flags flags for every peer, if this is the cluster's first run
 * @param peers the cluster size
 * @param secure whether to enable TLS and authentication, if this is the cluster's first run
 * @param seed seeds the clients and the choices that faults make when injected
 */
record Plan(long seed, List<String> kinds, List<Fault> faults, List<String> flags, int peers, boolean secure) {
    /** The largest cluster size. More peers would overload the two cores that these runs are designed for. */
    static final int PEERS_MAX = 5;

    /** The percentage of runs that use a large cluster although their faults do not need one. */
    private static final int LARGE_PERCENT = 5;

    private static final int SECOND_FAULT_PERCENT = 30;

    /** The percentage of clusters that are secure although they need not be. */
    private static final int SECURE_PERCENT = 30;

    private static final List<String> SNAPSHOT_ENTRIES = List.of("100", "300", "1000");

    /**
     * Thresholds that fit the smallest disk in a run. The Raft log limit is the lowest that a peer accepts, so that the
     * Raft log is purged as often as possible.
     */
    static final List<String> SMALL_DISK = List.of(
            "--raft-log-max-bytes=64MiB",
            "--disk-warn-bytes=48MiB",
            "--disk-purge-bytes=40MiB",
            "--disk-refuse-bytes=32MiB",
            "--disk-reserve-bytes=16MiB");

    private static final String SNAPSHOT_RAFT_LOG_BYTES = "1MiB";

    /** One run in this many has a lasting fault, unless all or none of the faults to choose from are lasting faults. */
    private static final int LASTING_ONE_IN = 2;

    /**
     * Creates the plan for a seed. Consecutive seeds cycle through the lasting faults and through the others. A fault
     * that this machine does not support is replaced by the next supported one, so that a seed gives the same plan on
     * all machines that support its faults.
     *
     * @param names the faults to choose from
     * @param capabilities the network's capabilities
     * @param peers the minimum cluster size, or 0 for three, or occasionally more
     * @param secure whether TLS and authentication are always on, rather than at random
     * @throws IllegalArgumentException if none of the faults is supported
     */
    static Plan of(long seed, List<String> names, Set<Network.Capability> capabilities, int peers, boolean secure) {
        Random random = new Random(seed);
        List<String> kinds = new ArrayList<>();
        kinds.add(first(seed, names, capabilities));
        if (random.nextInt(100) < SECOND_FAULT_PERCENT && !Faults.isLasting(kinds.get(0))) {
            String second = possible(names, random.nextInt(names.size()), capabilities);
            Fault any = Faults.make(second, new Random(0));
            if (!any.isHostileClient()
                    && !any.isDisaster()
                    && !any.isLasting()
                    && !(any.isClockJump() && kinds.contains(second))) {
                kinds.add(second);
            }
        }
        List<Fault> faults =
                kinds.stream().map(kind -> Faults.make(kind, random)).toList();
        List<String> flags = new ArrayList<>(SMALL_DISK);
        flags.add("--election-timeout=" + Fault.ELECTION_TIMEOUT.toMillis() + "ms");
        if (faults.stream().noneMatch(Fault::needsLongRaftLog)) {
            flags.add("--snapshot-raft-log-bytes=" + SNAPSHOT_RAFT_LOG_BYTES);
            flags.add("--snapshot-entries=" + SNAPSHOT_ENTRIES.get(random.nextInt(SNAPSHOT_ENTRIES.size())));
        }
        int size = peers > 0 ? peers : random.nextInt(100) < LARGE_PERCENT ? PEERS_MAX : Fault.PEERS;
        int needed = faults.stream().mapToInt(Fault::peers).max().orElseThrow();
        boolean tls = random.nextInt(100) < SECURE_PERCENT || faults.stream().anyMatch(Fault::needsTls);
        return new Plan(seed, kinds, faults, flags, Math.max(size, needed), secure || tls);
    }

    private static String first(long seed, List<String> names, Set<Network.Capability> capabilities) {
        List<String> lasting = names.stream().filter(Faults::isLasting).toList();
        List<String> brief =
                names.stream().filter(name -> !lasting.contains(name)).toList();
        if (lasting.isEmpty() || brief.isEmpty()) {
            return possible(names, Math.floorMod(seed, names.size()), capabilities);
        }
        long lastingBefore = Math.floorDiv(seed, LASTING_ONE_IN);
        String name = Math.floorMod(seed + 1, LASTING_ONE_IN) == 0
                ? lasting.get(Math.floorMod(lastingBefore, lasting.size()))
                : brief.get(Math.floorMod(seed - lastingBefore, brief.size()));
        return possible(names, names.indexOf(name), capabilities);
    }

    private static String possible(List<String> names, int from, Set<Network.Capability> capabilities) {
        for (int i = 0; i < names.size(); i++) {
            String name = names.get((from + i) % names.size());
            if (possible(name, capabilities)) {
                return name;
            }
        }
        throw new IllegalArgumentException("none of " + names + " is supported on this machine");
    }

    /** Returns the faults that this machine does not support. Others run in their place. */
    static List<String> unsupported(List<String> names, Set<Network.Capability> capabilities) {
        return names.stream().filter(name -> !possible(name, capabilities)).toList();
    }

    static boolean possible(String name, Set<Network.Capability> capabilities) {
        return possible(Faults.make(name, new Random(0)), capabilities);
    }

    static boolean possible(Fault fault, Set<Network.Capability> capabilities) {
        return fault.isSupported() && capabilities.containsAll(fault.requiredCapabilities());
    }
}
