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
    private final Duration delay;
    private final Duration jitter;
    private final Map<Integer, DelayingPort> ports = new HashMap<>();

    /**
     * @param delay the one-way delay of a chunk of bytes
     * @param jitter the maximum deviation from that delay, up or down
     */
    public LatencyProxy(NetworkNamespaces network, Duration delay, Duration jitter) {
        this.network = network;
        this.delay = delay;
        this.jitter = jitter;
    }

    /** Proxies connections from one peer to the other's port, responses included; resets existing connections. */
    public void delay(int from, int to) {
        DelayingPort port = ports.computeIfAbsent(to, this::open);
        network.redirect(from, to, port.port());
    }

    private DelayingPort open(int to) {
        ServerAddress address = network.addresses().get(to - 1);
        return new DelayingPort(
                network.outsideHost(), new InetSocketAddress(address.host(), address.peerPort()), delay, jitter);
    }

    /** Closes all proxied connections. Heal the network first, so that new connections are direct. */
    @Override
    public void close() {
        ports.values().forEach(DelayingPort::close);
    }
}
