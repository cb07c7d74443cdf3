package io.cairn.chaos.cluster;

import io.cairn.testkit.NetworkNamespaces;
import io.cairn.testkit.ServerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Proxies connections between peers through this process to add latency in both directions, because the test machines'
 * kernels cannot delay packets. Not thread-safe.
 */
public final class LatencyProxy implements AutoCloseable {
    private final NetworkNamespaces network;
    private final Duration each;
    private final Duration jitter;
    private final Map<Integer, SlowPort> ports = new HashMap<>();

    /**
     * @param each the one-way delay of a chunk of bytes
     * @param jitter the maximum deviation from that delay, up or down
     */
    public LatencyProxy(NetworkNamespaces network, Duration each, Duration jitter) {
        this.network = network;
        this.each = each;
        this.jitter = jitter;
    }

    /** Proxies connections from one peer to the other's port, responses included; resets existing connections. */
    public void lead(int from, int to) {
        SlowPort port = ports.computeIfAbsent(to, this::open);
        network.redirect(from, to, port.port());
    }

    private SlowPort open(int to) {
        ServerAddress address = network.addresses().get(to - 1);
        return new SlowPort(
                network.outsideHost(), new InetSocketAddress(address.host(), address.peerPort()), each, jitter);
    }

    /** Closes all proxied connections. Heal the network first, so that new connections are direct. */
    @Override
    public void close() {
        ports.values().forEach(SlowPort::close);
    }
}
