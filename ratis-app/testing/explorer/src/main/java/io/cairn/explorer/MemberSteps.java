package io.cairn.explorer;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.Requester;
import io.cairn.store.cluster.SetMaintenance;
import io.cairn.store.cluster.SetSpare;
import io.cairn.store.command.Command;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.SpareTable;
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
 * Changes the membership as a careful operator would, so that the peers that are present never lose their majority. The
 * operator is unaware of lasting faults, so Cairn itself must reject a change that relies on an unhealthy peer.
 */
record MemberSteps(ExploredCluster cluster, PeerMonitor monitor, Observations observations) {
    /**
     * How long to retry a change that is rejected because a learner is not in sync. The promotion of a new learner is
     * rejected until the learner has reported its progress, which takes a heartbeat or two.
     */
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(3);

    /**
     * How long a voter must be down before a spare replaces it. It is long enough that a busy machine does not count as
     * an outage.
     */
    private static final Duration SPARE_AFTER = Duration.ofSeconds(1);

    /** How long to wait for a takeover in cases where Cairn may, or must, decline to make it. */
    private static final Duration TAKEOVER_WAIT = Duration.ofSeconds(6);

    void add(String name, boolean learner) throws IOException {
        Refused.unless(cluster.peer(name).isEmpty(), "it exists");
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        change(new MemberChange.Add(id, "", List.of(cluster.url(name)), learner));
        ExploredPeer peer = cluster.create(name);
        if (cluster.leader()
                .map(MemberSteps::spareTable)
                .filter(table -> !table.spares().isEmpty())
                .isPresent()) {
            // A spare that is still waiting may replace this peer, which is not under maintenance.
            cluster.markLeaving(peer);
        }
        cluster.start(peer);
        monitor.await(name + " joins", () -> hasJoined(peer) || !cluster.hasLiveMajority());
    }

    /** Returns whether the peer serves, under an ID that has replaced any earlier ID of that peer. */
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

    /**
     * Makes the learner a spare, and puts every member other than the spare and the given voter under maintenance. If
     * the spare replaces the wrong member, a peer that was never marked as leaving stops, which is reported as a
     * violation.
     */
    void takeOver(ExploredPeer voter, ExploredPeer spare) {
        requireMajorityAfter(voter.id(), spare.id());
        Refused.unless(!cluster.isPresent(voter), "it is not down");
        Refused.unless(cluster.member(spare).filter(member -> !member.voter()).isPresent(), "no learner");
        boolean planned = cluster.links().awaitsInterruption();
        cluster.markLeaving(voter);
        for (Participant member : cluster.members()) {
            mark(new SetMaintenance(member.id(), !isAt(member, voter) && member.id() != spare.id()));
        }
        mark(new SetSpare(spare.id(), SPARE_AFTER.toMillis()));
        awaitTakeover(voter, spare, () -> planned && !cluster.links().awaitsInterruption());
        cluster.links().cancelInterruption();
    }

    private boolean isAt(Participant member, ExploredPeer peer) {
        return cluster.url(peer.name()).endsWith("//" + member.address());
    }

    private void mark(Command command) {
        Refused.unless(
                monitor.awaitSuccess(
                        "a live majority marks a member",
                        () -> cluster.leader().map(leader -> leader.consensus().propose(command, Requester.CLUSTER))),
                "no majority");
    }

    /** Waits for the takeover. It is required only while the spare is healthy and no lasting fault prevents it. */
    private void awaitTakeover(ExploredPeer voter, ExploredPeer spare, BooleanSupplier interrupted) {
        long deadline = System.nanoTime() + TAKEOVER_WAIT.toNanos();
        boolean isVoter = cluster.members().stream().anyMatch(member -> member.voter() && isAt(member, voter));
        BooleanSupplier done = () -> cluster.isStable()
                && cluster.member(spare).filter(Participant::voter).isPresent();
        BooleanSupplier owed =
                () -> isVoter && cluster.hasLiveMajority() && cluster.isHealthy(spare) && !cluster.hasLastingFault();
        monitor.await(
                spare.name() + " takes over from " + voter.name(),
                () -> done.getAsBoolean()
                        || interrupted.getAsBoolean()
                        || (!owed.getAsBoolean() && System.nanoTime() - deadline > 0));
        observations.count(
                done.getAsBoolean()
                        ? "takeovers"
                        : interrupted.getAsBoolean() ? "takeovers interrupted" : "takeovers withheld");
    }

    /** Waits until an interrupted takeover is finished or abandoned, which must happen once all peers are healthy. */
    void awaitTakeoverEnd() {
        monitor.await(
                "a takeover that has begun ends",
                () -> cluster.leader()
                        .map(MemberSteps::spareTable)
                        .filter(table -> table.vacancy() == 0 || table.spares().isEmpty())
                        .isPresent());
    }

    private static SpareTable spareTable(ExploredPeer peer) {
        return peer.replicated().store().cluster().spareTable();
    }

    /** Rejects the step unless a majority is live after the change. Either id may be 0, for no peer. */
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

    /** Returns why the change was rejected, or an empty string if it was made or was interrupted as planned. */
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
