package io.cairn.conformance;

import io.cairn.testkit.Cluster;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.util.List;

/** A Cairn cluster on loopback, and its endpoints for comparison with etcd. */
final class CairnPeers implements AutoCloseable {
    private final Cluster cluster;
    private final List<ComparedServer> endpoints;

    /**
     * Returns when every peer serves a linearizable read.
     *
     * @param flags for every peer
     */
    CairnPeers(int size, Path directory, String... flags) {
        cluster = new Cluster(directory, size, flags);
        cluster.peers().forEach(PeerProcess::start);
        endpoints = cluster.peers().stream()
                .map(peer -> new ComparedServer(peer.name(), peer.address()))
                .toList();
        endpoints.forEach(e -> e.awaitReady(cluster::tails));
    }

    List<ComparedServer> endpoints() {
        return endpoints;
    }

    /** @param number 1-based, as in the peer's name */
    ComparedServer endpoint(int number) {
        return endpoints.get(number - 1);
    }

    /** @param number 1-based, as in the peer's name */
    void kill(int number) {
        cluster.peer(number).kill();
    }

    /** Starts the peer with this 1-based number, without waiting for it to become ready. */
    void restart(int number) {
        cluster.peer(number).start();
    }

    /** The tail of every peer's log. */
    String tail() {
        return cluster.tails();
    }

    @Override
    public void close() {
        endpoints.forEach(ComparedServer::close);
        cluster.close();
    }
}
