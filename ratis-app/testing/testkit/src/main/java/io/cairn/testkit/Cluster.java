package io.cairn.testkit;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Peer processes that bootstrap a cluster together. One thread controls them, and any thread may query them. */
public final class Cluster implements AutoCloseable {
    private final List<PeerProcess> peers = new ArrayList<>();

    /**
     * Creates peers on loopback without starting them.
     *
     * @param directory the directory for the peers' data and log files
     * @param flags the flags for every peer
     */
    public Cluster(Path directory, int size, String... flags) {
        this(directory, Stream.generate(ServerAddress::onLoopback).limit(size).toList(), flags);
    }

    /** Creates peers at the given addresses without starting them. */
    public Cluster(Path directory, List<ServerAddress> addresses, String... flags) {
        for (ServerAddress address : addresses) {
            peers.add(new PeerProcess("n" + (peers.size() + 1), directory, address));
        }
        List<String> all = new ArrayList<>(Arrays.asList(flags));
        all.add("--initial-cluster=" + initialCluster());
        peers.forEach(p -> p.flags(all));
    }

    /** Adds a peer configured to join the existing cluster, without starting it. */
    public PeerProcess joiner(Path directory) {
        PeerProcess joiner = new PeerProcess("n" + (peers.size() + 1), directory, ServerAddress.onLoopback());
        joiner.flags(joinerFlags(joiner));
        peers.add(joiner);
        return joiner;
    }

    /** Returns the flags for joining the other peers at their current addresses. */
    public List<String> joinerFlags(PeerProcess joiner) {
        return List.of(
                "--initial-cluster-state=existing",
                "--initial-cluster="
                        + others(joiner).stream()
                                .map(p -> p.name() + "=" + p.peerUrl())
                                .collect(Collectors.joining(",")));
    }

    /** Returns the value of {@code --initial-cluster} that names all peers. */
    public String initialCluster() {
        return peers.stream().map(p -> p.name() + "=" + p.peerUrl()).collect(Collectors.joining(","));
    }

    public List<PeerProcess> peers() {
        return List.copyOf(peers);
    }

    /** @param number the peer's number, starting at 1 as in its name */
    public PeerProcess peer(int number) {
        return peers.get(number - 1);
    }

    public List<PeerProcess> others(PeerProcess... without) {
        return peers.stream().filter(p -> !Arrays.asList(without).contains(p)).toList();
    }

    /** Starts all stopped peers and waits until every peer is ready. */
    public Cluster start() {
        peers.stream().filter(p -> !p.alive()).forEach(PeerProcess::start);
        peers.forEach(PeerProcess::awaitReady);
        return this;
    }

    /** Waits for a ready leader among the given peers, or among all if none are given. */
    public PeerProcess awaitLeader(PeerProcess... among) {
        List<PeerProcess> candidates = among.length == 0 ? peers : Arrays.asList(among);
        String what =
                "a leader among " + candidates.stream().map(PeerProcess::name).toList();
        return Await.value(what, () -> Optional.ofNullable(leader(candidates)), Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the ready leader with the highest term, or null if no candidate reports being one. */
    private static @Nullable PeerProcess leader(List<PeerProcess> candidates) {
        PeerProcess leader = null;
        long term = 0;
        for (PeerProcess peer : candidates) {
            try {
                PeerStatusResponse status = peer.alive() ? peer.status() : PeerStatusResponse.getDefaultInstance();
                if (status.getRole() == Role.LEADER && status.getReady() && status.getTerm() > term) {
                    term = status.getTerm();
                    leader = peer;
                }
            } catch (StatusRuntimeException unreachable) {
                // An unreachable peer is not a leader that clients could use.
            }
        }
        return leader;
    }

    /** Waits until all peers reach the first peer's current revision, then compares their hashes at that revision. */
    public void assertSameState() {
        assertSameState(peers);
    }

    public static void assertSameState(List<PeerProcess> peers) {
        long revision = peers.get(0).client().revision();
        for (PeerProcess peer : peers) {
            Await.until(
                    peer.name() + " has revision " + revision,
                    () -> peer.status().getRevision() >= revision);
        }
        int expected = peers.get(0).client().hash(revision).getHash();
        for (PeerProcess peer : peers) {
            int hash = peer.client().hash(revision).getHash();
            if (hash != expected) {
                throw new AssertionError("at revision " + revision + " " + peer.name() + " has hash " + hash + ", and "
                        + peers.get(0).name() + " " + expected);
            }
        }
    }

    /** Returns the tail of every peer's log file. */
    public String tails() {
        return peers.stream().map(PeerProcess::tail).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        peers.forEach(PeerProcess::close);
    }
}
