package io.cairn.explorer;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/**
 * Changes the members as a careful operator would: never so that the peers that are present lose their majority. The
 * operator does not know of lasting faults, so it is up to Cairn to refuse a change that relies on an unhealthy peer.
 */
record MemberSteps(ExploredCluster cluster, PeerMonitor monitor, Observations observations) {
    /**
     * The promotion of a new learner is refused until the learner has reported its progress, which takes a heartbeat or
     * two.
     */
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(3);

    void add(String name, boolean learner) throws IOException {
        Refused.unless(cluster.peer(name).isEmpty(), "it exists");
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        change(new MemberChange.Add(id, "", List.of(cluster.url(name)), learner));
        ExploredPeer peer = cluster.create(name);
        cluster.start(peer);
        monitor.await(name + " joins", () -> hasJoined(peer) || !cluster.hasLiveMajority());
    }

    /** Whether the peer serves, under an id that has replaced any earlier id of that peer. */
    boolean hasJoined(ExploredPeer peer) {
        return peer.serves() && cluster.isStable() && cluster.member(peer).isPresent();
    }

    void promote(ExploredPeer learner) {
        requireMajorityAfter(0, learner.id());
        change(new MemberChange.Promote(learner.id()));
    }

    void remove(ExploredPeer peer) {
        requireMajorityAfter(peer.id(), 0);
        cluster.markLeaving(peer);
        change(new MemberChange.Remove(peer.id()));
    }

    void replace(ExploredPeer peer, ExploredPeer learner) {
        requireMajorityAfter(peer.id(), learner.id());
        cluster.markLeaving(peer);
        change(new MemberChange.Replace(peer.id(), learner.id()));
    }

    /** Refuses the step unless a majority is live after the change. Either id may be 0, for no peer. */
    private void requireMajorityAfter(long leaving, long promoted) {
        monitor.await("the last membership change ends", () -> cluster.isStable() || !cluster.hasLiveMajority());
        Set<Long> voters = new HashSet<>(ExploredCluster.voters(cluster.members()));
        voters.add(promoted);
        voters.removeAll(List.of(leaving, 0L));
        Refused.unless(voters.size() > 1 && cluster.isMajority(voters, cluster::isPresent), "no majority afterwards");
    }

    private void change(MemberChange change) {
        long deadline = System.nanoTime() + SYNC_TIMEOUT.toNanos();
        String refusal;
        do {
            refusal = attempt(change);
        } while (refusal.equals(Reason.NOT_IN_SYNC.name()) && System.nanoTime() - deadline < 0);
        cluster.links().cancelInterruption();
        Refused.unless(refusal.isEmpty(), refusal);
    }

    /** Returns why the change was refused; empty if it was made, or was interrupted as planned. */
    private String attempt(MemberChange change) {
        Await.pause();
        monitor.await(
                "a live majority elects a leader", () -> cluster.leader().isPresent() || !cluster.hasLiveMajority());
        Optional<ExploredPeer> leader = cluster.leader().filter(any -> cluster.hasLiveMajority());
        if (leader.isEmpty()) {
            return "no majority";
        }
        boolean planned = cluster.links().awaitsInterruption();
        BooleanSupplier interrupted = () -> planned && !cluster.links().awaitsInterruption();
        CompletableFuture<String> result = leader.get()
                .consensus()
                .members()
                .change(change)
                .handle((cluster, failure) -> failure == null ? "" : String.valueOf(failure.getMessage()));
        // A leader that removes itself may stop before it responds.
        monitor.await(
                "the change is answered",
                () -> result.isDone()
                        || interrupted.getAsBoolean()
                        || !leader.get().isUp());
        if (interrupted.getAsBoolean()) {
            observations.count("membership changes interrupted");
        }
        return result.getNow("");
    }
}
