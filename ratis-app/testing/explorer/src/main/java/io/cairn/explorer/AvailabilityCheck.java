package io.cairn.explorer;

import io.cairn.consensus.FollowerStatus;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.explorer.ExploredPeer.DiskState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Checks the guarantees of a cluster while some of its peers have a {@link GrayFailure}. Every healthy member must
 * serve writes and linearizable reads, and a healthy leader must report each unhealthy member. Use only on the
 * scenario's thread.
 */
record AvailabilityCheck(
        ExploredCluster cluster, PeerMonitor monitor, ClientRequests clients, Observations observations) {
    /** The time within which every request must succeed, if necessary after retries. */
    private static final int PROGRESS_ELECTION_TIMEOUTS = 10;

    /** The time for a failover, and for the new leader to see a member fall behind. */
    private static final int DIAGNOSIS_ELECTION_TIMEOUTS = 2 * PROGRESS_ELECTION_TIMEOUTS;

    /**
     * The pause between rounds of writes. Together with the size of the writes, it must produce more traffic than a
     * {@link GrayFailure#THIN_LINK} carries.
     */
    private static final Duration ROUND = Duration.ofMillis(250);

    private static final String VALUE = "v".repeat(4 * NarrowLinks.SMALL_FRAME_BYTES);

    private enum Kind {
        WRITE,
        READ
    }

    private record Request(ExploredPeer peer, Kind kind) {}

    /**
     * Sends rounds of requests until the faults are diagnosed.
     *
     * @param promised whether requests must succeed even if no healthy majority is left. This is the case after a
     *     change of voters, because Cairn must reject a change that would leave no healthy majority.
     */
    void run(BooleanSupplier promised) {
        Duration limit = cluster.electionTimeout().multipliedBy(DIAGNOSIS_ELECTION_TIMEOUTS);
        long deadline = System.nanoTime() + limit.toNanos();
        while (promised.getAsBoolean() || cluster.hasLiveMajority()) {
            serveRound(promised);
            Optional<String> missing = cluster.hasLiveMajority() ? missingDiagnosis() : Optional.empty();
            if (missing.isEmpty()) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw monitor.violated("no diagnosis after " + limit.toSeconds() + " s: " + missing.get());
            }
            monitor.waitFor(ROUND);
        }
    }

    private void serveRound(BooleanSupplier promised) {
        Map<Request, CompletableFuture<?>> requests = new HashMap<>();
        monitor.await(
                "every healthy member serves a write and a read during the fault",
                cluster.electionTimeout().multipliedBy(PROGRESS_ELECTION_TIMEOUTS),
                () -> !(promised.getAsBoolean() || cluster.hasLiveMajority()) || haveSucceeded(requests));
        observations.count("rounds of requests during a lasting fault");
    }

    /**
     * Sends the requests that have not been sent yet or have failed, and returns whether all requests have succeeded.
     */
    private boolean haveSucceeded(Map<Request, CompletableFuture<?>> requests) {
        requests.entrySet()
                .removeIf(sent -> sent.getValue().isCompletedExceptionally()
                        || !mustServe(sent.getKey().peer()));
        for (ExploredPeer peer : cluster.peers()) {
            if (mustServe(peer)) {
                requests.computeIfAbsent(
                        new Request(peer, Kind.WRITE), missing -> clients.put(peer.name(), peer.replicated(), VALUE));
                requests.computeIfAbsent(
                        new Request(peer, Kind.READ), missing -> clients.read(peer.name(), peer.replicated()));
            }
        }
        return requests.values().stream().allMatch(ClientRequests::succeeded);
    }

    private boolean mustServe(ExploredPeer peer) {
        return cluster.isHealthy(peer)
                && peer.serves()
                && peer.diskState() == DiskState.INTACT
                && cluster.member(peer).isPresent();
    }

    /** Describes an unhealthy member that still leads, or that the leader does not report as it should. */
    private Optional<String> missingDiagnosis() {
        Optional<ExploredPeer> leader = cluster.leader();
        if (leader.isEmpty()) {
            return Optional.of("there is no leader");
        }
        return cluster.peers().stream()
                .filter(peer -> cluster.isPresent(peer) && cluster.member(peer).isPresent())
                .flatMap(peer -> peer.fault().flatMap(fault -> missingDiagnosis(leader.get(), peer, fault)).stream())
                .findFirst();
    }

    private Optional<String> missingDiagnosis(ExploredPeer leader, ExploredPeer peer, GrayFailure fault) {
        String subject = peer.name() + " with " + Step.word(fault);
        if (peer == leader) {
            return fault.impairsLeader() ? Optional.of(subject + " still leads") : Optional.empty();
        }
        if (fault == GrayFailure.STUCK_APPLY && !reportsStalledApply(peer)) {
            return Optional.of(subject + " does not report it");
        }
        ReplicationState state = leader.consensus().replica().status().followers().stream()
                .filter(follower -> follower.id() == peer.id())
                .map(FollowerStatus::state)
                .findFirst()
                .orElse(ReplicationState.UNKNOWN);
        return fault.explains(state)
                ? Optional.empty()
                : Optional.of(leader.name() + " reports " + subject + " as " + state);
    }

    /**
     * Returns whether the peer reports that its apply thread is stalled. The leader sees only a member's Raft log, so
     * the member has to report this fault itself.
     */
    private boolean reportsStalledApply(ExploredPeer peer) {
        return peer.consensus().replica().stalls().apply().compareTo(cluster.electionTimeout()) >= 0;
    }
}
