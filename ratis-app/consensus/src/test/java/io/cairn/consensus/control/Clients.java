package io.cairn.consensus.control;

import io.cairn.store.cluster.Tick;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One client on each peer, with one write in flight. As with the real proposer, a write is sent again in a new term. */
final class Clients {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final ModelCluster cluster;
    private final Map<Long, Long> succeededNanos = new HashMap<>();
    private int bytes;
    private Duration pause;

    Clients(ModelCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts to write through these hosts, with a pause after each write. */
    void start(List<Host> hosts, int size, Duration between) {
        bytes = size;
        pause = between;
        for (Host host : hosts) {
            succeededNanos.put(host.id, cluster.nanos());
            write(host);
        }
    }

    private void write(Host host) {
        ModelPeer peer = host.peer;
        if (peer == null) {
            cluster.world.schedule(RETRY_AFTER, () -> write(host));
            return;
        }
        CompletableFuture<Outcome> applied = peer.propose(new Tick(), bytes);
        applied.whenComplete((outcome, failure) -> {
            if (failure == null) {
                succeededNanos.put(host.id, cluster.nanos());
            }
            cluster.world.schedule(failure == null ? pause : RETRY_AFTER, () -> write(host));
        });
        abandonWithLeader(host, peer, peer.term(), applied);
    }

    private void abandonWithLeader(Host host, ModelPeer peer, long term, CompletableFuture<Outcome> applied) {
        if (!peer.equals(host.peer) || peer.term() != term) {
            applied.cancel(false);
        } else if (!applied.isDone()) {
            cluster.world.schedule(RETRY_AFTER, () -> abandonWithLeader(host, peer, term, applied));
        }
    }

    /** Returns how long no write through this host has succeeded; zero if it has no client. */
    Duration waiting(long host) {
        return Duration.ofNanos(cluster.nanos() - succeededNanos.getOrDefault(host, cluster.nanos()));
    }

    boolean writesThrough(long host) {
        return succeededNanos.containsKey(host);
    }
}
