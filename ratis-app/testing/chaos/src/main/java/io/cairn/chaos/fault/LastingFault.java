package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.DelayedCalls;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Impairment.Need;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.Network;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * A fault that lasts until the cluster has shown that it keeps serving requests. It combines three independent choices:
 * the impairment, the victim, and the operator's actions during the fault. {@link Availability} checks the guarantees.
 */
record LastingFault(Impairment impairment, Victim role, List<OperatorStep> changes) implements Fault {
    /** The peers that are impaired. */
    enum Victim {
        LEADER,
        FOLLOWER,
        /** A learner that is added for this fault. */
        LEARNER,
        /** All peers equally. The operator's steps treat the leader as the victim. */
        ALL
    }

    @Override
    public boolean isLasting() {
        return true;
    }

    @Override
    public Set<Network.Capability> requiredCapabilities() {
        return impairment.capabilities();
    }

    @Override
    public boolean isSupported() {
        return (!needs(Need.DISKS) || LossyDisk.isSupported()) && (!needs(Need.STRACE) || DelayedCalls.isSupported());
    }

    @Override
    public void prepare(FaultContext context) {
        if (needs(Need.DISKS)) {
            context.giveDisks();
        }
    }

    @Override
    public boolean canInject(ClusterUnderTest running) {
        return !needsLongRaftLog() && (!needs(Need.DISKS) || running.hasDisks());
    }

    @Override
    public boolean needsLongRaftLog() {
        return needs(Need.LONG_RAFT_LOG);
    }

    private boolean needs(Need need) {
        return impairment.needs().contains(need);
    }

    @Override
    public void inject(FaultContext context) {
        context.cluster().awaitFaultTolerant();
        Operator operator = new Operator(context);
        PeerUnderTest victim = switch (role) {
            case LEADER, ALL -> context.peer(Target.LEADER);
            case FOLLOWER -> context.peer(Target.FOLLOWER);
            case LEARNER -> operator.addLearner();
        };
        Deque<Runnable> repairs = new ArrayDeque<>();
        boolean held;
        try {
            impairment.begin(context, role == Victim.ALL ? operator.initialMembers() : List.of(victim), repairs::push);
            context.log((role == Victim.ALL ? "every peer" : victim.name()) + " is impaired");
            held = observe(context, operator, victim);
        } finally {
            repairs.forEach(Runnable::run);
        }
        context.log("the impairment has ended");
        operator.finish(held);
    }

    /** Returns whether the cluster kept serving. */
    private boolean observe(FaultContext context, Operator operator, PeerUnderTest victim) {
        PeerUnderTest healthy = context.oneOf(operator.initialMembers().stream()
                .filter(peer -> peer != victim)
                .toList());
        try (Availability availability = new Availability(context, operator.initialMembers(), toString())) {
            if (impairment.findings().isEmpty()) {
                context.log("every peer must serve");
            } else if (role == Victim.ALL) {
                availability.expectStableLeader(victim);
                availability.exempt(victim);
                victim.kill();
                context.log("killed the leader, " + victim.name());
            } else {
                availability.exempt(victim);
                availability.expectOtherLeader(victim);
                availability.expectDiagnosis(victim, impairment.findings());
            }
            for (OperatorStep change : changes) {
                if (!availability.awaitProgress()) {
                    break;
                }
                change.removed(victim, healthy).ifPresent(availability::exempt);
                if (!operator.request(change, victim, healthy)) {
                    break;
                }
            }
            return availability.finish();
        }
    }
}
