package io.cairn.chaos.fault;

import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.testkit.Network;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Fills the Raft log, takes snapshots and purges the Raft log several times. One peer may be absent in the meantime,
 * and can then catch up only from a snapshot.
 */
record PurgeStorm(int rounds, Absent absent) implements Fault {
    /** How one peer is kept away in the meantime. */
    enum Absent {
        NONE,
        /** The peer is down, and installs the snapshot at startup. */
        DOWN,
        /** The peer is isolated from the others. Its clients and watches stay connected through the install. */
        CUT_OFF
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    @Override
    public Set<Network.Capability> requiredCapabilities() {
        return absent == Absent.CUT_OFF ? Set.of(Network.Capability.FILTER) : Set.of();
    }

    @Override
    public void inject(FaultContext context) {
        PeerUnderTest victim = context.peer(Target.FOLLOWER);
        List<PeerUnderTest> others = context.cluster().others(victim);
        if (absent == Absent.DOWN) {
            victim.kill();
            context.log(victim.name() + " is down");
        } else if (absent == Absent.CUT_OFF) {
            others.forEach(other -> cut(context, victim, other));
            context.log(victim.name() + " is cut off");
        }
        for (int i = 0; i < rounds; i++) {
            PeerUnderTest leader = context.cluster().awaitLeader();
            LogFiller.fillOneLogFile(context, leader);
            (absent == Absent.NONE ? context.cluster().peers() : others).forEach(peer -> snapshot(context, peer));
        }
        if (absent == Absent.DOWN) {
            victim.start();
        } else if (absent == Absent.CUT_OFF) {
            context.network().heal();
        }
    }

    private static void cut(FaultContext context, PeerUnderTest one, PeerUnderTest other) {
        context.network().silence(one.number(), other.number());
        context.network().silence(other.number(), one.number());
    }

    static void snapshot(FaultContext context, PeerUnderTest peer) {
        try {
            peer.client().admin(TIMEOUT).createSnapshot(CreateSnapshotRequest.getDefaultInstance());
            context.log(peer.name() + " took a snapshot, its log begins at "
                    + peer.status()
                            .map(PeerStatusResponse::getRaftLogStartIndex)
                            .orElse(-1L));
        } catch (StatusRuntimeException e) {
            context.log("no snapshot on " + peer.name() + ": " + e.getMessage());
        }
    }
}
