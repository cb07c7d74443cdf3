package io.cairn.consensus.bootstrap;

import io.cairn.common.HostPort;
import io.cairn.common.ShellWord;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.HelloRequest;
import io.cairn.protocol.InitialMember;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects an existing cluster from the calls in which its members address this peer by name. The flags of a cluster's
 * first peer list no other member. If that peer loses its disk, only these calls keep it from bootstrapping a second,
 * empty cluster. Thread-safe.
 */
final class ExistingClusterDetector {
    /** The maximum number of callers to remember; far more than any cluster has members. */
    private static final int CALLERS_MAX = 32;

    private final DataDirectory directory;
    private final HostPort address;
    private final RaftState raft;
    private final FailStop failStop;
    private final Map<String, String> addresses = new ConcurrentHashMap<>();

    /** @param address this peer's advertised address */
    ExistingClusterDetector(DataDirectory directory, HostPort address, RaftState raft, FailStop failStop) {
        this.directory = directory;
        this.address = address;
        this.raft = raft;
        this.failStop = failStop;
    }

    /** Returns the host:port of each member that called while this directory had no cluster, by name. */
    Map<String, String> addresses() {
        return Map.copyOf(addresses);
    }

    /**
     * Records a call from another peer, and stops this peer if it has bootstrapped a second cluster by accident.
     *
     * @param hello a request whose cluster token matches this peer's
     */
    void calledBy(HelloRequest hello) {
        Identity identity = directory.identity();
        if (hello.getClusterId() == identity.clusterId()
                || !hello.getCalleeName().equals(identity.name())) {
            return;
        }
        if (identity.phase() == Identity.Phase.NEW && addresses.size() < CALLERS_MAX) {
            addresses.put(hello.getMe().getName(), hello.getMe().getPeerUrl());
        } else if (hasBootstrappedAlone(identity)) {
            String message = advice(identity, hello);
            failStop.stop(message, new FailStop.HistoryConflictException(message));
        }
    }

    /**
     * Returns whether this peer bootstrapped an empty cluster and is still its only member. A cluster that was restored
     * or has grown was created on purpose, so calls from the previous cluster must not stop it.
     */
    private boolean hasBootstrappedAlone(Identity identity) {
        return identity.initialMembers().size() == 1
                && raft.configuration().memberIds().equals(List.of(identity.id()))
                && !Files.exists(directory.initialCluster());
    }

    private String advice(Identity identity, HelloRequest hello) {
        InitialMember caller = hello.getMe();
        String members = identity.name() + "=" + address.url() + "," + caller.getName() + "="
                + (address.secure() ? "https://" : "http://") + caller.getPeerUrl();
        return "this peer bootstrapped a new cluster on an empty data directory, but " + caller.getName()
                + " expects it to be a member of cluster " + Long.toHexString(hello.getClusterId())
                + ". To rejoin that cluster, start it on another, empty directory with --initial-cluster="
                + ShellWord.of(members) + "; whatever it has acknowledged on its own is only in "
                + directory.path() + ". To keep the new cluster instead, stop the members of the old one and delete "
                + directory.historyConflictMarker();
    }
}
