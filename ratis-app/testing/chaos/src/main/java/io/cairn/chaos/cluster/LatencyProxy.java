package io.cairn.chaos.cluster;

import io.cairn.testkit.NetworkNamespaces;
import io.cairn.testkit.ServerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Proxies connections between peers through this process to add latency in both directions, because the test machines'
 * kernels cannot delay packets. Each connection has its own jitter, so messages on different ones overtake each other.
 * Other network faults work on top of it. Not thread-safe.
 */
public final class LatencyProxy implements AutoCloseable {
    private final NetworkNamespaces network;
    private final Duration delay;
    private final Duration jitter;
    private final List<DelayingPort> ports = new ArrayList<>();

    /**
     * @param delay the one-way delay of a chunk of bytes
     * @param jitter the maximum deviation from that delay, up or down
     */
    public LatencyProxy(NetworkNamespaces network, Duration delay, Duration jitter) {
        this.network = network;
        this.delay = delay;
        this.jitter = jitter;
    }

    /** Delays the links between the slow peers and all other peers, and resets their connections. Call it only once. */
    public void delay(List<PeerUnderTest> slow, List<PeerUnderTest> all) {
        for (PeerUnderTest from : all) {
            for (PeerUnderTest to : all) {
                if (from != to && (slow.contains(from) || slow.contains(to))) {
                    delay(from.number(), to.number());
                }
            }
        }
    }

    private void delay(int from, int to) {
        ServerAddress address = network.addresses().get(to - 1);
        InetSocketAddress target = new InetSocketAddress(address.host(), address.peerPort());
        DelayingPort port = new DelayingPort(network.standIn(to), network.standIn(from), target, delay, jitter);
        ports.add(port);
        network.redirect(from, to, port.port());
    }

    /** Closes all proxied connections. New connections are direct. */
    @Override
    public void close() {
        network.removeRedirections();
        ports.forEach(DelayingPort::close);
    }
}
