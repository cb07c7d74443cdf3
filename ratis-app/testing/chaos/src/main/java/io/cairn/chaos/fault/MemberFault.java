package io.cairn.chaos.fault;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.ReplaceMemberRequest;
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
        private static final Duration TIMEOUT = Duration.ofSeconds(10);
        private static final Duration BETWEEN = Duration.ofMillis(400);

        @Override
        public void inject(FaultContext context) {
            for (int i = 0; i < count; i++) {
                PeerUnderTest leader = context.cluster().awaitLeader();
                PeerUnderTest next = context.oneOf(context.cluster().others(leader));
                transfer(context, leader, next);
                Await.pause(BETWEEN);
            }
        }

        static void transfer(FaultContext context, PeerUnderTest leader, PeerUnderTest next) {
            next.status().map(PeerStatusResponse::getId).ifPresent(id -> transfer(context, leader, next, id));
        }

        private static void transfer(FaultContext context, PeerUnderTest leader, PeerUnderTest next, long id) {
            try {
                leader.client()
                        .maintenance(TIMEOUT)
                        .moveLeader(
                                MoveLeaderRequest.newBuilder().setTargetID(id).build());
                context.log(leader.name() + " transferred leadership to " + next.name());
            } catch (StatusRuntimeException e) {
                // A transfer is not guaranteed to succeed. The cluster only has to keep working.
                context.log(leader.name() + " did not transfer leadership to " + next.name() + ": " + e.getMessage());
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
        public void inject(FaultContext context) {
            PeerUnderTest joiner = MemberOperations.learner(context);
            context.log(joiner.name() + " joins as a learner");
            joiner.start();
            ClusterUnderTest.awaitReady(joiner);
            if (killed) {
                joiner.kill();
                joiner.start();
                ClusterUnderTest.awaitReady(joiner);
            }
            MemberOperations.promote(context, joiner);
            Await.pause(stays);
            MemberOperations.remove(context, joiner);
        }
    }

    /** Replaces a dead or unwanted member with a new, differently named peer in one step. */
    record Replace(boolean dead) implements MemberFault {
        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest leaving = context.peer(Target.FOLLOWER);
            long leavingId = MemberOperations.id(leaving);
            if (dead) {
                leaving.kill();
            }
            PeerUnderTest joiner = MemberOperations.learner(context);
            context.log(joiner.name() + " is to replace " + leaving.name());
            joiner.start();
            ClusterUnderTest.awaitReady(joiner);
            long id = MemberOperations.id(joiner);
            ReplaceMemberRequest request =
                    ReplaceMemberRequest.newBuilder().setId(leavingId).setBy(id).build();
            MemberOperations.retryUntilDone(
                    context,
                    joiner.name() + " replaces " + leaving.name(),
                    members -> MemberOperations.isVoter(members, id) && MemberOperations.isGone(members, leavingId),
                    leader -> leader.admin(MemberOperations.CALL_TIMEOUT).replaceMember(request));
            MemberOperations.awaitExit(context.cluster(), leaving);
        }
    }

    /** Restarts a peer with an empty disk. It rejoins automatically as a new member. */
    record Wipe(Target target, Duration down) implements MemberFault {
        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(target);
            victim.kill();
            victim.wipe();
            context.log("wiped " + victim.name());
            Await.pause(down);
            victim.start();
        }
    }

    /** An etcd member loses its disk, and the operator removes and re-adds it, as etcd requires. */
    record Rejoin(Duration down) implements MemberFault {
        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(Target.FOLLOWER);
            long id = MemberOperations.id(victim);
            victim.kill();
            victim.wipe();
            context.log("wiped " + victim.name());
            Await.pause(down);
            MemberOperations.retryUntilDone(
                    context,
                    victim.name() + " is removed",
                    members -> MemberOperations.isGone(members, id),
                    leader -> leader.cluster(MemberOperations.CALL_TIMEOUT)
                            .memberRemove(
                                    MemberRemoveRequest.newBuilder().setID(id).build()));
            MemberOperations.addAgain(context, victim);
        }
    }
}
