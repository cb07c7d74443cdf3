package io.cairn.consensus;

import io.cairn.common.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The settings of a {@link Consensus}.
 *
 * @param name a label for operators; the peer's identity is stored in its data directory
 * @param dataDir the directory for the Raft log, the store and the snapshots; created if it is missing
 * @param electionTimeout shortest time without a leader after which this peer starts an election
 * @param slowRequest latency above which a request is logged as slow
 * @param maxLearners maximum number of learners while this peer is the leader
 */
public record ConsensusOptions(
        String name,
        Path dataDir,
        PeerAddress address,
        InitialCluster cluster,
        SnapshotOptions snapshots,
        MemoryPlan memory,
        DiskWatermarks disk,
        Duration electionTimeout,
        Duration slowRequest,
        int maxLearners,
        Placement placement) {

    /** Election timeouts are randomized by up to this factor to avoid repeated split votes. */
    private static final int ELECTION_SPREAD = 2;

    /** Returns the longest time without a leader after which this peer starts an election. */
    public Duration electionTimeoutMax() {
        return electionTimeout.multipliedBy(ELECTION_SPREAD);
    }

    /**
     * The peer port, which carries Raft and the other calls between peers.
     *
     * @param kept true if no advertised address was configured, in which case the peer keeps its address from the
     *     member list
     * @param open false if the port stays closed, which is allowed only for the sole member of a cluster
     */
    public record PeerAddress(HostPort listen, HostPort advertised, boolean kept, boolean open) {
        /**
         * Returns this peer's address according to its settings, which may differ from the address that the cluster
         * uses for it.
         */
        public HostPort expected() {
            return kept && !listen.wildcard() ? listen : advertised;
        }
    }

    /**
     * The settings with which a peer on an empty data directory finds its cluster.
     *
     * @param members the peer addresses by member name, in the order given; includes this peer unless it joins
     * @param joining whether the cluster exists already
     * @param token the cluster token, which distinguishes clusters that were bootstrapped with the same addresses
     */
    public record InitialCluster(Map<String, HostPort> members, boolean joining, String token) {
        public InitialCluster {
            members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
        }
    }

    /**
     * The snapshot settings. A snapshot is taken as soon as any of the three triggers is reached.
     *
     * @param raftLogMaxBytes bound on the Raft log on disk, preallocation included
     * @param everyBytes Raft log bytes since the last snapshot that trigger the next
     * @param everyEntries Raft log entries since the last snapshot that trigger the next
     * @param maxAge age of the last snapshot that triggers the next, if anything changed
     * @param keep number of snapshots kept, at least 2
     * @param transferMaxRate bytes per second sent to other peers; 0 for no limit
     */
    public record SnapshotOptions(
            long raftLogMaxBytes,
            long everyBytes,
            long everyEntries,
            Duration maxAge,
            int keep,
            long transferMaxRate) {}
}
