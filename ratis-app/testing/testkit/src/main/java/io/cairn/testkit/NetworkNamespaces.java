package io.cairn.testkit;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One network namespace per peer, bridged to this process, so that peers can be partitioned while clients still reach
 * all of them. Needs root and {@code ip}; filters need {@code nft}. Names include this process's pid, so that runs do
 * not collide and a script can clean up leftovers. One thread injects and heals faults.
 */
public final class NetworkNamespaces implements Network {
    private static final String PID = Long.toString(ProcessHandle.current().pid());

    /** Private subnets; a run takes the first unused one. */
    private static final String RANGE = "10.214.";

    private static final int RANGES = 250;
    private static final int OUTSIDE = 254;

    /** The default ports of a peer. */
    private static final int CLIENT_PORT = 2379;

    private static final int PEER_PORT = 2380;
    private static final int HTTP_PORT = 2381;

    private final String bridge = "cc" + PID;
    private final String net;
    private final boolean nft = Shell.tried("nft --version").well();
    private final List<Place> places = new ArrayList<>();

    /** @throws IllegalStateException if the namespaces cannot be created; nothing is left behind */
    public NetworkNamespaces(int size) {
        net = freeRange();
        try {
            Shell.run("ip link add " + bridge + " type bridge && ip addr add " + net + OUTSIDE + "/24 dev " + bridge
                    + " && ip link set " + bridge + " up");
            for (int i = 0; i < size; i++) {
                another();
            }
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
    }

    /** Whether namespaces can be created on this machine. */
    public static boolean possible() {
        String probe = "cc" + PID + "-probe";
        return Shell.isRoot()
                && Shell.tried("ip netns add " + probe + " && ip netns del " + probe)
                        .well();
    }

    private static String freeRange() {
        String taken = Shell.tried("ip -o -4 addr").said();
        int first = (int) (ProcessHandle.current().pid() % RANGES);
        for (int i = 0; i < RANGES; i++) {
            String range = RANGE + (first + i) % RANGES + ".";
            if (!taken.contains(" " + range)) {
                return range;
            }
        }
        throw new IllegalStateException("every network " + RANGE + "* is taken");
    }

    @Override
    public Place another() {
        int number = places.size() + 1;
        String space = space(number);
        String outside = outside(number);
        places.add(new Place(List.of("ip", "netns", "exec", space), net + number, CLIENT_PORT, PEER_PORT, HTTP_PORT));
        Shell.run("ip netns add " + space + " && ip link add " + outside + " type veth peer name eth0 netns " + space
                + " && ip link set " + outside + " master " + bridge + " up"
                + " && ip -n " + space + " link set lo up"
                + " && ip -n " + space + " addr add " + net + number + "/24 dev eth0"
                + " && ip -n " + space + " link set eth0 up");
        return places.get(number - 1);
    }

    private static String space(int number) {
        return "cc" + PID + "-n" + number;
    }

    private static String outside(int number) {
        return "cc" + PID + "x" + number;
    }

    @Override
    public Set<Power> powers() {
        Set<Power> powers = EnumSet.of(Power.UNPLUG, Power.SLOW);
        if (nft) {
            powers.add(Power.FILTER);
        }
        if (nft && Shell.tried(redirection(1, 1, 1) + " && " + undirected(1)).well()) {
            powers.add(Power.DELAY);
        }
        return powers;
    }

    @Override
    public List<Place> places() {
        return List.copyOf(places);
    }

    /** Drops packets from one peer to another; the reverse direction is unaffected. */
    public void silence(int from, int to) {
        filter(to, "ip saddr " + net + from + " drop");
    }

    /** Partitions a peer from all others in both directions. Clients can still reach it. */
    public void isolate(int number) {
        routes(number, "add");
    }

    /** Undoes {@link #isolate}. */
    public void rejoin(int number) {
        routes(number, "del");
    }

    private void routes(int number, String verb) {
        for (int other = 1; other <= places.size(); other++) {
            if (other != number) {
                Shell.run("ip -n " + space(number) + " route " + verb + " blackhole " + net + other + " && ip -n "
                        + space(other) + " route " + verb + " blackhole " + net + number);
            }
        }
    }

    /** Rejects packets from one peer to another with a TCP reset, breaking all connections between them. */
    public void reset(int from, int to) {
        filter(to, "ip saddr " + net + from + " meta l4proto tcp reject with tcp reset");
    }

    /** Drops this percentage of packets from other peers. Client traffic is unaffected. */
    public void lose(int to, int percent) {
        filter(to, "ip saddr != " + net + OUTSIDE + " numgen random mod 100 < " + percent + " drop");
    }

    private void filter(int number, String rule) {
        Shell.run("ip netns exec " + space(number) + " nft 'add table inet testkit; add chain inet testkit in"
                + " { type filter hook input priority 0; }; add rule inet testkit in iif eth0 " + rule + "'");
    }

    /** Redirects connections from one peer to another to this port of {@link #outsideHost}; resets existing ones. */
    public void redirect(int from, int to, int port) {
        Shell.run(redirection(from, to, port));
        reset(from, to);
    }

    private String redirection(int from, int to, int port) {
        return "ip netns exec " + space(from) + " nft 'add table ip testkitway; add chain ip testkitway out"
                + " { type nat hook output priority -100; }; add rule ip testkitway out ip daddr " + net + to
                + " tcp dport " + places.get(to - 1).peerPort() + " dnat to " + outsideHost() + ":" + port + "'";
    }

    private static String undirected(int number) {
        return "ip netns exec " + space(number) + " nft delete table ip testkitway";
    }

    /** The address of this process, seen from the peers. */
    public String outsideHost() {
        return net + OUTSIDE;
    }

    /** Makes a peer unreachable, even for clients. */
    public void unplug(int number) {
        Shell.run("ip link set " + outside(number) + " down");
    }

    /** Limits a peer's combined bandwidth to other peers and clients. */
    public void slow(int number, int kilobitsPerSecond) {
        Shell.run("tc -n " + space(number) + " qdisc replace dev eth0 root tbf rate " + kilobitsPerSecond
                + "kbit burst 16kb latency 400ms");
    }

    @Override
    public void heal() {
        for (int i = 1; i <= places.size(); i++) {
            if (nft) {
                Shell.tried("ip netns exec " + space(i) + " nft delete table inet testkit");
                Shell.tried(undirected(i));
            }
            Shell.tried("tc -n " + space(i) + " qdisc del dev eth0 root");
            Shell.run("ip link set " + outside(i) + " up");
        }
    }

    @Override
    public void close() {
        for (int i = 1; i <= places.size(); i++) {
            // The kernel removes a namespace's link asynchronously, but the next run needs the name immediately.
            Shell.tried("ip link del " + outside(i));
            Shell.tried("ip netns del " + space(i));
        }
        Shell.tried("ip link del " + bridge);
    }
}
