package io.cairn.testkit;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One network namespace per peer, bridged to this process, so that peers can be partitioned while clients still reach
 * all of them. Needs root and {@code ip}. Filters need {@code nft}. Names include this process's pid, so that runs do
 * not collide and a script can clean up leftovers. One thread injects and heals faults.
 */
public final class NetworkNamespaces implements Network {
    private static final String PID = Long.toString(ProcessHandle.current().pid());

    /** The prefix of the private subnets. A run takes the first unused one. */
    private static final String RANGE = "10.214.";

    private static final int RANGES = 250;
    private static final int OUTSIDE = 254;

    /** The offset added to a peer's number to get the last octet of its {@link #standIn} address. */
    private static final int STAND_INS = 100;

    /** The default ports of a peer. */
    private static final int CLIENT_PORT = 2379;

    private static final int PEER_PORT = 2380;
    private static final int HTTP_PORT = 2381;

    private final String bridge = "cc" + PID;
    private final String net;
    private final boolean nft = Shell.tryRun("nft --version").succeeded();
    private final List<ServerAddress> addresses = new ArrayList<>();

    /** @throws IllegalStateException if the namespaces cannot be created. Nothing is left behind. */
    public NetworkNamespaces(int size) {
        net = freeRange();
        try {
            Shell.run("ip link add " + bridge + " type bridge && ip addr add " + net + OUTSIDE + "/24 dev " + bridge
                    + " && ip link set " + bridge + " up");
            for (int i = 0; i < size; i++) {
                allocateAddress();
            }
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
    }

    /** Returns whether namespaces can be created on this machine. */
    public static boolean isSupported() {
        String probe = "cc" + PID + "-probe";
        return Shell.isRoot()
                && Shell.tryRun("ip netns add " + probe + " && ip netns del " + probe)
                        .succeeded();
    }

    private static String freeRange() {
        String taken = Shell.tryRun("ip -o -4 addr").output();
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
    public ServerAddress allocateAddress() {
        int number = addresses.size() + 1;
        String namespace = namespace(number);
        String outside = outside(number);
        addresses.add(new ServerAddress(
                List.of("ip", "netns", "exec", namespace), net + number, CLIENT_PORT, PEER_PORT, HTTP_PORT));
        Shell.run("ip netns add " + namespace + " && ip link add " + outside + " type veth peer name eth0 netns "
                + namespace
                + " && ip link set " + outside + " master " + bridge + " up"
                + " && ip -n " + namespace + " link set lo up"
                + " && ip -n " + namespace + " addr add " + net + number + "/24 dev eth0"
                + " && ip -n " + namespace + " link set eth0 up"
                + " && ip addr add " + standIn(number) + "/24 dev " + bridge);
        return addresses.get(number - 1);
    }

    private static String namespace(int number) {
        return "cc" + PID + "-n" + number;
    }

    private static String outside(int number) {
        return "cc" + PID + "x" + number;
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> capabilities = EnumSet.of(Capability.UNPLUG, Capability.SLOW);
        if (nft) {
            capabilities.add(Capability.FILTER);
        }
        if (nft
                && Shell.tryRun(redirection(1, 1, 1) + " && " + removeRedirection(1))
                        .succeeded()) {
            capabilities.add(Capability.DELAY);
        }
        return capabilities;
    }

    @Override
    public List<ServerAddress> addresses() {
        return List.copyOf(addresses);
    }

    /** Drops packets from one peer to another. The reverse direction is unaffected. */
    public void silence(int from, int to) {
        filter(to, sentBy(from) + " drop");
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
        for (int other = 1; other <= addresses.size(); other++) {
            if (other != number) {
                Shell.run("ip -n " + namespace(number) + " route " + verb + " blackhole " + net + other + " && ip -n "
                        + namespace(other) + " route " + verb + " blackhole " + net + number);
            }
        }
    }

    /** Rejects packets from one peer to another with a TCP reset, breaking all connections between them. */
    public void reset(int from, int to) {
        filter(to, sentBy(from) + " meta l4proto tcp reject with tcp reset");
    }

    /** Drops this percentage of packets from other peers. Client traffic is unaffected. */
    public void lose(int to, int percent) {
        filter(to, "ip saddr != " + net + OUTSIDE + " numgen random mod 100 < " + percent + " drop");
    }

    /** Drops the packets above this size between a peer and the others, in both directions. Client traffic is unaffected. */
    public void dropLargePackets(int number, int bytesMax) {
        String large = " meta length > " + bytesMax + " drop";
        filter(number, "ip saddr != " + net + OUTSIDE + large);
        for (int other = 1; other <= addresses.size(); other++) {
            filter(other, sentBy(number) + large);
        }
    }

    private String sentBy(int number) {
        return "ip saddr { " + net + number + ", " + standIn(number) + " }";
    }

    private void filter(int number, String rule) {
        Shell.run("ip netns exec " + namespace(number) + " nft 'add table inet testkit; add chain inet testkit in"
                + " { type filter hook input priority 0; }; add rule inet testkit in iif eth0 " + rule + "'");
    }

    /**
     * Redirects the connections that peer {@code from} opens to peer {@code to}. They go to the given port on the
     * {@link #standIn} address of {@code to} instead. Direct connections between the two peers are reset, so the
     * opposite direction must be redirected too. Lasts until {@link #removeRedirections}, not {@link #heal}.
     */
    public void redirect(int from, int to, int port) {
        Shell.run(redirection(from, to, port));
    }

    private String redirection(int from, int to, int port) {
        return "ip netns exec " + namespace(from) + " nft 'add table ip testkitway; add chain ip testkitway out"
                + " { type nat hook output priority -100; }; add rule ip testkitway out ip daddr " + net + to
                + " tcp dport " + addresses.get(to - 1).peerPort() + " dnat to " + standIn(to) + ":" + port
                + "; add chain ip testkitway in { type filter hook input priority 0; }; add rule ip testkitway in"
                + " iif eth0 ip saddr " + net + to + " meta l4proto tcp reject with tcp reset'";
    }

    /** Makes new connections between peers direct again. */
    public void removeRedirections() {
        for (int i = 1; i <= addresses.size(); i++) {
            Shell.tryRun(removeRedirection(i));
        }
    }

    private static String removeRedirection(int number) {
        return "ip netns exec " + namespace(number) + " nft delete table ip testkitway";
    }

    /**
     * Returns the address that a proxy in this process uses on behalf of a peer. Filters treat packets from that
     * address as coming from the peer.
     */
    public String standIn(int number) {
        return net + (STAND_INS + number);
    }

    /** Makes a peer unreachable, even for clients. */
    public void unplug(int number) {
        Shell.run("ip link set " + outside(number) + " down");
    }

    /** Limits a peer's combined bandwidth to other peers and clients. */
    public void slow(int number, int kilobitsPerSecond) {
        Shell.run("tc -n " + namespace(number) + " qdisc replace dev eth0 root " + tokenBucket(kilobitsPerSecond));
    }

    /** Limits the bandwidth between a peer and the others, in each direction. Client traffic is unaffected. */
    public void throttlePeerTraffic(int number, int kilobitsPerSecond) {
        throttle("tc -n " + namespace(number), "eth0", "dst", kilobitsPerSecond);
        throttle("tc", outside(number), "src", kilobitsPerSecond);
    }

    /**
     * Limits the bandwidth of a device with a token bucket, which is attached to the traffic class 1:1. Packets of this
     * process bypass the limit through the direct queue 1:0.
     */
    private void throttle(String tc, String device, String clientSide, int kilobitsPerSecond) {
        String add = " add dev " + device;
        Shell.run(String.join(
                " && ",
                tc + " qdisc" + add + " root handle 1: htb default 1",
                tc + " class" + add + " parent 1: classid 1:1 htb rate 1gbit quantum 1500",
                tc + " qdisc" + add + " parent 1:1 " + tokenBucket(kilobitsPerSecond),
                tc + " filter" + add + " parent 1: protocol ip u32 match ip " + clientSide + " " + net + OUTSIDE
                        + " flowid 1:0"));
    }

    private static String tokenBucket(int kilobitsPerSecond) {
        return "tbf rate " + kilobitsPerSecond + "kbit burst 16kb latency 400ms";
    }

    @Override
    public void heal() {
        for (int i = 1; i <= addresses.size(); i++) {
            if (nft) {
                Shell.tryRun("ip netns exec " + namespace(i) + " nft delete table inet testkit");
            }
            Shell.tryRun("tc -n " + namespace(i) + " qdisc del dev eth0 root");
            Shell.tryRun("tc qdisc del dev " + outside(i) + " root");
            Shell.run("ip link set " + outside(i) + " up");
        }
    }

    @Override
    public void close() {
        for (int i = 1; i <= addresses.size(); i++) {
            // The kernel removes a namespace's link asynchronously, but the next run needs the name immediately.
            Shell.tryRun("ip link del " + outside(i));
            Shell.tryRun("ip netns del " + namespace(i));
        }
        Shell.tryRun("ip link del " + bridge);
    }
}
