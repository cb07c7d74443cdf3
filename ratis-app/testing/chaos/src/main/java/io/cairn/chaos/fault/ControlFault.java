package io.cairn.chaos.fault;

import io.cairn.api.admin.SetSpareRequest;
import io.cairn.chaos.cluster.DelayedCalls;
import io.cairn.chaos.cluster.FailedSync;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.cluster.RaftLogDirectory;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A lasting fault that tests one decision of the control loop. {@link Availability} checks the guarantees. */
sealed interface ControlFault extends Fault {
    @Override
    default boolean isLasting() {
        return true;
    }

    @Override
    default boolean isSupported() {
        return DelayedCalls.isSupported();
    }

    /** Checks that writes and reads succeed through these peers for ten election timeouts. */
    private static boolean serves(FaultContext context, List<PeerUnderTest> peers, Fault fault) {
        try (Availability availability = new Availability(context, peers, fault.toString())) {
            return availability.finish();
        }
    }

    /** Makes every sync of the peer block. */
    private static DelayedCalls hangDisk(FaultContext context, PeerUnderTest victim) {
        context.log("the disk of " + victim.name() + " hangs");
        return DelayedCalls.slowSyncs(victim, Duration.ofMinutes(10));
    }

    /** The leader dies, and two followers each fail once to write their next term. */
    record TermWriteError() implements ControlFault {
        @Override
        public void inject(FaultContext context) {
            context.cluster().awaitFaultTolerant();
            PeerUnderTest leader = context.peer(Target.LEADER);
            List<PeerUnderTest> followers = context.cluster().others(leader);
            List<CompletableFuture<Boolean>> errors = followers.stream()
                    .limit(2)
                    .map(peer -> failTermWrite(context, peer))
                    .toList();
            leader.kill();
            serves(context, followers, this);
            context.log("writes of the term that failed: "
                    + errors.stream().filter(CompletableFuture::join).count());
            leader.start();
        }

        private static CompletableFuture<Boolean> failTermWrite(FaultContext context, PeerUnderTest peer) {
            Path file = new RaftLogDirectory(peer).commitIndex().resolveSibling("raft-meta.tmp");
            CompletableFuture<Boolean> failed = CompletableFuture.supplyAsync(
                    () -> FailedSync.failOpen(peer, file, ELECTION_TIMEOUT.multipliedBy(10)),
                    task -> DaemonThreads.start("strace", task));
            Await.until("strace attaches to " + peer.name(), () -> FailedSync.isAttached(peer));
            context.log("the next write of the term fails on " + peer.name());
            return failed;
        }
    }

    /** While nobody writes, a follower's disk hangs, and an operator immediately removes another follower. */
    record IdleChange() implements ControlFault {
        @Override
        public void inject(FaultContext context) {
            context.cluster().awaitFaultTolerant();
            Operator operator = new Operator(context);
            PeerUnderTest leader = context.peer(Target.LEADER);
            List<PeerUnderTest> followers = context.cluster().others(leader);
            context.clients().get().pause(true);
            awaitIdle(leader);
            boolean held;
            DelayedCalls hung = hangDisk(context, followers.get(0));
            try (hung) {
                operator.request(OperatorStep.REMOVE_HEALTHY, followers.get(0), followers.get(1));
                context.clients().get().pause(false);
                held = serves(context, List.of(leader), this);
            }
            operator.finish(held);
        }

        private static void awaitIdle(PeerUnderTest leader) {
            Await.until("no entries are appended", () -> {
                long before = leader.client().status().getIndex();
                Await.pause(ELECTION_TIMEOUT.dividedBy(2));
                return leader.client().status().getIndex() == before;
            });
        }
    }

    /** A voter is killed or its disk hangs, and a spare must replace it. */
    record Spare(Target target, boolean killed) implements ControlFault {
        private static final Duration DELAY = Duration.ofSeconds(5);

        /** The spare's delay, and ten election timeouts each for a change of leader and for the diagnosis. */
        private static final Duration TAKEOVER_TIMEOUT = DELAY.plus(ELECTION_TIMEOUT.multipliedBy(20));

        @Override
        public void inject(FaultContext context) {
            context.cluster().awaitFaultTolerant();
            Operator operator = new Operator(context);
            long spare = MemberOperations.id(operator.addLearner());
            SetSpareRequest mark = SetSpareRequest.newBuilder()
                    .setId(spare)
                    .setAfterMs(DELAY.toMillis())
                    .build();
            MemberOperations.retryUntilDone(
                    context,
                    "the learner becomes a spare",
                    members -> false,
                    leader -> leader.admin(MemberOperations.CALL_TIMEOUT).setSpare(mark));
            PeerUnderTest victim = context.oneOf(operator.initialMembers().stream()
                    .filter(peer -> (peer == context.peer(Target.LEADER)) == (target == Target.LEADER))
                    .toList());
            List<PeerUnderTest> healthy = operator.initialMembers().stream()
                    .filter(peer -> peer != victim)
                    .toList();
            operator.expectRemoval(victim);
            boolean held;
            DelayedCalls hung = killed ? null : hangDisk(context, victim);
            try (hung) {
                if (killed) {
                    victim.kill();
                }
                held = serves(context, healthy, this);
                Await.until(
                        "the spare replaces " + victim.name(),
                        TAKEOVER_TIMEOUT,
                        () -> MemberOperations.isVoter(
                                MemberOperations.members(healthy.get(0).client()), spare));
            }
            operator.finish(held);
        }
    }
}
