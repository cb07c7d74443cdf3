package io.cairn.chaos.fault;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/** A membership or leadership change. */
sealed interface MemberFault extends Fault {

    /** Transfers leadership repeatedly. */
    record LeaderTransfers(int count) implements MemberFault {
        private static final Duration WITHIN = Duration.ofSeconds(10);
        private static final Duration BETWEEN = Duration.ofMillis(400);

        @Override
        public void strike(FaultContext arena) {
            for (int i = 0; i < count; i++) {
                PeerUnderTest leader = arena.cluster().awaitLeader();
                PeerUnderTest next = arena.oneOf(arena.cluster().others(leader));
                transfer(arena, leader, next);
                Await.pause(BETWEEN);
            }
        }

        static void transfer(FaultContext arena, PeerUnderTest leader, PeerUnderTest next) {
            next.status().map(PeerStatusResponse::getId).ifPresent(id -> transfer(arena, leader, next, id));
        }

        private static void transfer(FaultContext arena, PeerUnderTest leader, PeerUnderTest next, long id) {
            try {
                leader.client()
                        .maintenance(WITHIN)
                        .moveLeader(
                                MoveLeaderRequest.newBuilder().setTargetID(id).build());
                arena.say(leader.name() + " handed over to " + next.name());
            } catch (StatusRuntimeException e) {
                // A transfer is not guaranteed to succeed; the cluster only has to keep working.
                arena.say(leader.name() + " did not hand over to " + next.name() + ": " + e.getMessage());
            }
        }
    }

    /**
     * A new peer joins as a learner, is promoted to voter, and is later removed.
     *
     * @param killed whether it is killed once before the promotion
     * @param stays how long it remains a voter
     */
    record Learner(boolean killed, Duration stays) implements MemberFault {
        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest joiner = Joins.learner(arena);
            arena.say(joiner.name() + " joins as a learner");
            joiner.start();
            ClusterUnderTest.awaitReady(joiner);
            if (killed) {
                joiner.kill();
                joiner.start();
                ClusterUnderTest.awaitReady(joiner);
            }
            long id = Joins.id(joiner);
            Joins.insist(
                    arena,
                    joiner.name() + " becomes a voter",
                    members -> Joins.isVoter(members, id),
                    leader -> leader.cluster(Joins.CALL_TIMEOUT)
                            .memberPromote(
                                    MemberPromoteRequest.newBuilder().setID(id).build()));
            arena.say(joiner.name() + " is a voter");
            Await.pause(stays);
            Joins.insist(
                    arena,
                    joiner.name() + " is removed",
                    members -> Joins.isGone(members, id),
                    leader -> leader.cluster(Joins.CALL_TIMEOUT)
                            .memberRemove(
                                    MemberRemoveRequest.newBuilder().setID(id).build()));
            arena.say(joiner.name() + " was removed");
            Joins.leaves(arena.cluster(), joiner);
        }
    }

    /** Replaces a dead or unwanted member with a new, differently named peer in one step. */
    record Replace(boolean dead) implements MemberFault {
        @Override
        public boolean costsData() {
            return true;
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest leaving = arena.peer(Target.FOLLOWER);
            long leavingId = Joins.id(leaving);
            if (dead) {
                leaving.kill();
            }
            PeerUnderTest joiner = Joins.learner(arena);
            arena.say(joiner.name() + " is to replace " + leaving.name());
            joiner.start();
            ClusterUnderTest.awaitReady(joiner);
            long id = Joins.id(joiner);
            ReplaceMemberRequest request =
                    ReplaceMemberRequest.newBuilder().setId(leavingId).setBy(id).build();
            Joins.insist(
                    arena,
                    joiner.name() + " replaces " + leaving.name(),
                    members -> Joins.isVoter(members, id) && Joins.isGone(members, leavingId),
                    leader -> leader.admin(Joins.CALL_TIMEOUT).replaceMember(request));
            Joins.leaves(arena.cluster(), leaving);
        }
    }

    /** Restarts a peer with an empty disk; it rejoins automatically as a new member. */
    record Wipe(Target target, Duration down) implements MemberFault {
        @Override
        public boolean costsData() {
            return true;
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            victim.kill();
            victim.wipe();
            arena.say("wiped " + victim.name());
            Await.pause(down);
            victim.start();
        }
    }

    /** An etcd member loses its disk, and the operator removes and re-adds it, as etcd requires. */
    record Rejoin(Duration down) implements MemberFault {
        @Override
        public boolean costsData() {
            return true;
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(Target.FOLLOWER);
            long id = Joins.id(victim);
            victim.kill();
            victim.wipe();
            arena.say("wiped " + victim.name());
            Await.pause(down);
            Joins.insist(
                    arena,
                    victim.name() + " is removed",
                    members -> Joins.isGone(members, id),
                    leader -> leader.cluster(Joins.CALL_TIMEOUT)
                            .memberRemove(
                                    MemberRemoveRequest.newBuilder().setID(id).build()));
            MemberAddRequest request =
                    MemberAddRequest.newBuilder().addPeerURLs(victim.peerUrl()).build();
            Joins.insist(
                    arena,
                    victim.name() + " is added again",
                    members ->
                            members.stream().anyMatch(m -> m.getPeerURLsList().contains(victim.peerUrl())),
                    leader -> leader.cluster(Joins.CALL_TIMEOUT).memberAdd(request));
            arena.cluster().rejoins(victim);
            victim.start();
        }
    }
}
