package io.cairn.chaos.fault;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** An operator's membership changes, retried until they succeed. */
final class MemberOperations {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    private MemberOperations() {}

    /** Adds a new peer as a learner, without starting it. */
    static PeerUnderTest learner(FaultContext context) {
        PeerUnderTest joiner = context.cluster().joiner();
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(joiner.peerUrl())
                .setIsLearner(true)
                .build();
        retryUntilDone(
                context,
                "the cluster adds " + joiner.name(),
                members -> members.stream().anyMatch(m -> m.getPeerURLsList().contains(joiner.peerUrl())),
                leader -> leader.cluster(CALL_TIMEOUT).memberAdd(request));
        return joiner;
    }

    /** Adds a peer without data at its former address, and starts it. */
    static void addAgain(FaultContext context, PeerUnderTest peer) {
        MemberAddRequest request =
                MemberAddRequest.newBuilder().addPeerURLs(peer.peerUrl()).build();
        retryUntilDone(
                context,
                peer.name() + " is added again",
                members -> members.stream().anyMatch(m -> m.getPeerURLsList().contains(peer.peerUrl())),
                leader -> leader.cluster(CALL_TIMEOUT).memberAdd(request));
        context.cluster().configureRejoin(peer);
        peer.start();
    }

    /** Makes a running member a voter, unless it is one. */
    static void promote(FaultContext context, PeerUnderTest member) {
        ClusterUnderTest.awaitReady(member);
        long id = id(member);
        retryUntilDone(
                context,
                member.name() + " becomes a voter",
                members -> isVoter(members, id),
                leader -> leader.cluster(CALL_TIMEOUT)
                        .memberPromote(
                                MemberPromoteRequest.newBuilder().setID(id).build()));
        context.log(member.name() + " is a voter");
    }

    /** Removes a peer if it is a member, whether or not it runs, and waits for it to exit. */
    static void remove(FaultContext context, PeerUnderTest peer) {
        Predicate<Member> isPeer = member -> member.getPeerURLsList().contains(peer.peerUrl());
        retryUntilDone(
                context,
                peer.name() + " is removed",
                members -> members.stream().noneMatch(isPeer),
                leader -> members(leader).stream()
                        .filter(isPeer)
                        .forEach(member -> leader.cluster(CALL_TIMEOUT)
                                .memberRemove(MemberRemoveRequest.newBuilder()
                                        .setID(member.getID())
                                        .build())));
        context.log(peer.name() + " was removed");
        awaitExit(context.cluster(), peer);
    }

    static boolean isVoter(List<Member> members, long id) {
        return members.stream().anyMatch(m -> m.getID() == id && !m.getIsLearner());
    }

    static boolean isGone(List<Member> members, long id) {
        return members.stream().noneMatch(m -> m.getID() == id);
    }

    /**
     * Retries the call on the leader until it succeeds. Checks the member list first, because an attempt that got no
     * response may have been applied.
     *
     * @throws Await.Overdue on timeout
     */
    static void retryUntilDone(
            FaultContext context, String what, Predicate<List<Member>> isDone, Consumer<PeerClient> call) {
        Await.until(what, TIMEOUT, () -> {
            try {
                PeerClient leader = context.cluster().awaitLeader().client();
                if (!isDone.test(members(leader))) {
                    call.accept(leader);
                }
                return true;
            } catch (StatusRuntimeException e) {
                context.log("retrying: " + what + ": " + e.getMessage());
                return false;
            }
        });
    }

    static List<Member> members(PeerClient leader) {
        return leader.cluster(CALL_TIMEOUT)
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    static long id(PeerUnderTest peer) {
        return peer.status()
                .map(PeerStatusResponse::getId)
                .orElseThrow(() -> new IllegalStateException(peer.name() + " does not report its id"));
    }

    /** Waits for a removed peer to notice its removal and exit. */
    static void awaitExit(ClusterUnderTest cluster, PeerUnderTest removed) {
        if (!removed.exited(EXIT_TIMEOUT)) {
            throw new IllegalStateException(removed.name() + " was removed but is still running");
        }
        cluster.retire(removed);
    }
}
