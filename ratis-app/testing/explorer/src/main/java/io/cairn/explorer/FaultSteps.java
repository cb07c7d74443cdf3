package io.cairn.explorer;

import io.cairn.explorer.ExploredPeer.DiskState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Starts lasting faults, and cuts the power in the middle of a write. Use only on the scenario's thread. */
record FaultSteps(ExploredCluster cluster, PeerMonitor monitor, ClientRequests clients, Observations observations) {
    /** A torn value consists of this many UUIDs, which span several pages. */
    private static final int TORN_VALUE_UUIDS = 500;

    /** How long {@link #tear} waits for its write to reach the peers' disks before it crashes the peers anyway. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);

    void begin(GrayFailure fault, ExploredPeer peer) throws IOException {
        Refused.unless(
                peer.serves()
                        && peer.diskState() == DiskState.INTACT
                        && peer.fault().isEmpty(),
                "it has not recovered");
        Refused.unless(fault != GrayFailure.ENDLESS_TRANSFER || needsSnapshot(peer), "it needs no snapshot");
        peer.impair(fault);
    }

    private boolean needsSnapshot(ExploredPeer peer) {
        long next = peer.consensus().replica().status().raftLog().lastIndex() + 1;
        return cluster.peers().stream()
                .filter(other -> other != peer && cluster.isHealthy(other))
                .allMatch(
                        other -> other.consensus().replica().status().raftLog().firstIndex() > next);
    }

    /**
     * Crashes the peers while they sync one large write. Each disk then keeps a different subset of the write's
     * sectors.
     */
    void tear(ExploredPeer writer, List<ExploredPeer> peers) throws IOException {
        String value = UUID.randomUUID().toString().repeat(TORN_VALUE_UUIDS);
        peers.forEach(peer -> peer.injected().losePowerAt(value));
        clients.put(writer.name(), writer.replicated(), value);
        long deadline = System.nanoTime() + WRITE_TIMEOUT.toNanos();
        monitor.await(
                "the write reaches the disks",
                () -> System.nanoTime() - deadline > 0
                        || peers.stream().allMatch(peer -> peer.injected().hasLostPower()));
        cluster.crash(peers);
        for (ExploredPeer peer : peers) {
            if (peer.injected().hasLostPower()) {
                peer.disk().tearFrom(value);
                observations.count("torn writes");
            }
        }
    }
}
