package io.cairn.chaos.fault;

import static io.cairn.chaos.fault.MemberOperations.CALL_TIMEOUT;
import static java.util.Objects.requireNonNull;

import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An operator who changes the membership without regard to a fault, and relies on the cluster to reject unsafe changes.
 * Each change is requested once. Not thread-safe.
 */
final class Operator {
    /**
     * How long to wait for a new peer to join. The peer may be fetching its snapshot from the victim, in which case the
     * change is requested while it is still joining.
     */
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    private final FaultContext context;
    private final ClusterUnderTest cluster;
    private final List<PeerUnderTest> initialMembers;
    private final Map<PeerUnderTest, Long> ids = new HashMap<>();

    /** The peers that were added and started, oldest first. */
    private final List<PeerUnderTest> added = new ArrayList<>();

    /** The peers that were removed, or may have been, or that were never started. */
    private final Set<PeerUnderTest> leaving = new LinkedHashSet<>();

    private enum Outcome {
        ACCEPTED,
        REFUSED,
        UNKNOWN
    }

    /** Creates an operator. All peers must be healthy voters. */
    Operator(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster();
        this.initialMembers = cluster.peers();
        initialMembers.forEach(peer -> ids.put(peer, MemberOperations.id(peer)));
    }

    /** Returns the peers that were voters at the beginning. */
    List<PeerUnderTest> initialMembers() {
        return initialMembers;
    }

    /** Adds a learner to the healthy cluster, and waits until it is ready. */
    PeerUnderTest addLearner() {
        PeerUnderTest learner = MemberOperations.learner(context);
        learner.start();
        ClusterUnderTest.awaitReady(learner);
        ids.put(learner, MemberOperations.id(learner));
        added.add(learner);
        return learner;
    }

    /** Requests a change, and logs the response. Returns false if the victim may no longer be a member. */
    boolean request(OperatorStep change, PeerUnderTest victim, PeerUnderTest healthy) {
        switch (change) {
            case REMOVE_VICTIM -> remove(victim);
            case REMOVE_HEALTHY -> remove(healthy);
            case REPLACE_VICTIM -> learnerOtherThan(victim).ifPresent(by -> replace(victim, by));
            case REPLACE_HEALTHY -> learnerOtherThan(healthy).ifPresent(by -> replace(healthy, by));
            case TRANSFER_TO_VICTIM -> transfer(victim);
            case TRANSFER_TO_HEALTHY -> transfer(healthy);
            case PROMOTE -> learnerOtherThan(healthy).ifPresent(this::promote);
            case ADD -> add(false);
        }
        return !leaving.contains(victim);
    }

    /** Records that the cluster itself is going to remove this peer. */
    void expectRemoval(PeerUnderTest peer) {
        leaving.add(peer);
    }

    /** Cleans up after the fault has ended. A cluster that has stopped serving is left as it is. */
    void finish(boolean served) {
        if (served) {
            restoreSize();
        } else {
            leaving.forEach(context::allowExit);
        }
    }

    /** Restores the original number of voters and removes all learners. */
    private void restoreSize() {
        cluster.peers().stream()
                .filter(peer -> !peer.alive() && !leaving.contains(peer))
                .forEach(PeerUnderTest::start);
        List<PeerUnderTest> spare = new ArrayList<>(added);
        spare.removeAll(leaving);
        for (PeerUnderTest initialMember : initialMembers) {
            if (leaving.contains(initialMember)) {
                MemberOperations.promote(context, spare.isEmpty() ? addLearner() : spare.remove(0));
            }
        }
        // Kill the peers that are still joining. A peer that is removed before it has found itself in the member list
        // would exit as if it were misconfigured.
        spare.stream().filter(peer -> !peer.ready()).forEach(PeerUnderTest::kill);
        leaving.addAll(spare);
        leaving.forEach(peer -> MemberOperations.remove(context, peer));
    }

    /** Returns the oldest added peer, which may have been promoted since. If there is none, adds a new learner. */
    private Optional<PeerUnderTest> learnerOtherThan(PeerUnderTest other) {
        return added.stream()
                .filter(peer -> peer != other && !leaving.contains(peer))
                .findFirst()
                .or(() -> add(true).map(this::awaitJoined));
    }

    private PeerUnderTest awaitJoined(PeerUnderTest joiner) {
        try {
            Await.until(
                    joiner.name() + " has joined",
                    JOIN_TIMEOUT,
                    () -> joiner.status().isPresent());
        } catch (Await.Overdue e) {
            context.log(joiner.name() + " is still joining");
        }
        return joiner;
    }

    private Optional<PeerUnderTest> add(boolean learner) {
        PeerUnderTest joiner = cluster.joiner();
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(joiner.peerUrl())
                .setIsLearner(learner)
                .build();
        Outcome outcome = call(
                "add " + joiner.name() + (learner ? " as a learner" : " as a voter"),
                leader -> ids.put(
                        joiner,
                        leader.cluster(CALL_TIMEOUT)
                                .memberAdd(request)
                                .getMember()
                                .getID()));
        if (outcome != Outcome.ACCEPTED) {
            leaving.add(joiner);
            return Optional.empty();
        }
        joiner.start();
        added.add(joiner);
        return Optional.of(joiner);
    }

    private void promote(PeerUnderTest learner) {
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(id(learner)).build();
        call("promote " + learner.name(), leader -> leader.cluster(CALL_TIMEOUT).memberPromote(request));
    }

    private void transfer(PeerUnderTest next) {
        MoveLeaderRequest request =
                MoveLeaderRequest.newBuilder().setTargetID(id(next)).build();
        call(
                "transfer leadership to " + next.name(),
                leader -> leader.maintenance(CALL_TIMEOUT).moveLeader(request));
    }

    private void remove(PeerUnderTest peer) {
        MemberRemoveRequest request =
                MemberRemoveRequest.newBuilder().setID(id(peer)).build();
        if (call("remove " + peer.name(), leader -> leader.cluster(CALL_TIMEOUT).memberRemove(request))
                != Outcome.REFUSED) {
            leaving.add(peer);
        }
    }

    private void replace(PeerUnderTest peer, PeerUnderTest by) {
        ReplaceMemberRequest request =
                ReplaceMemberRequest.newBuilder().setId(id(peer)).setBy(id(by)).build();
        String what = "replace " + peer.name() + " by " + by.name();
        if (call(what, leader -> leader.admin(CALL_TIMEOUT).replaceMember(request)) != Outcome.REFUSED) {
            leaving.add(peer);
        }
    }

    private long id(PeerUnderTest peer) {
        return requireNonNull(ids.get(peer));
    }

    private Outcome call(String what, Consumer<PeerClient> change) {
        Optional<PeerUnderTest> leader = cluster.leader();
        if (leader.isEmpty()) {
            context.log("there is no leader to " + what);
            return Outcome.REFUSED;
        }
        context.log("asking " + leader.get().name() + " to " + what);
        try {
            change.accept(leader.get().client());
            context.log("accepted");
            return Outcome.ACCEPTED;
        } catch (StatusRuntimeException e) {
            Outcome outcome = isRefusal(e.getStatus()) ? Outcome.REFUSED : Outcome.UNKNOWN;
            context.log(outcome + ": " + e.getMessage());
            return outcome;
        }
    }

    /**
     * Returns whether the status means that the change was rejected. etcd's API also uses UNAVAILABLE for a change that
     * would endanger the quorum.
     */
    private static boolean isRefusal(Status status) {
        return switch (status.getCode()) {
            case FAILED_PRECONDITION, NOT_FOUND, INVALID_ARGUMENT -> true;
            case UNAVAILABLE -> String.valueOf(status.getDescription()).contains("unhealthy cluster");
            default -> false;
        };
    }
}
