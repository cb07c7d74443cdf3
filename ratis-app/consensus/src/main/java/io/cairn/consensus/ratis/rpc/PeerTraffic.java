package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.ratis.convert.RaftIds;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.protocol.RaftPeerId;

/** Metrics of Raft messages, under etcd's names. Thread-safe. */
public final class PeerTraffic implements AutoCloseable {
    private final RatisMetricRegistry registry;
    private final LongCounter sent;
    private final LongCounter received;
    private final LongCounter failures;

    /** @param id the id of this peer */
    public PeerTraffic(long id) {
        registry = MetricRegistries.global()
                .create(new MetricRegistryInfo(
                        RaftIds.peerId(id).toString(), "etcd", "network_peer", "messages between peers"));
        sent = registry.counter("sent_bytes_total");
        received = registry.counter("received_bytes_total");
        failures = registry.counter("sent_failures_total");
    }

    void sent(int bytes) {
        sent.inc(bytes);
    }

    /** Counts a message and returns it. */
    byte[] received(byte[] message) {
        received.inc(message.length);
        return message;
    }

    void failed() {
        failures.inc();
    }

    Timekeeper roundTrips(RaftPeerId follower) {
        return registry.timer(follower + "_round_trip_time");
    }

    @Override
    public void close() {
        MetricRegistries.global().remove(registry.getMetricRegistryInfo());
    }
}
