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
 * Fills, snapshots and purges the log several times, either with all peers present or with one absent, which can then
 * catch up only from a snapshot.
 */
record PurgeStorm(int rounds, Absent absent) implements Fault {
    /** How one peer is kept away in the meantime. */
    enum Absent {
        NOBODY,
        /** The peer is down, and installs the snapshot at startup. */
        DOWN,
        /** The peer is isolated from the others; its clients and watches stay connected through the install. */
        CUT_OFF
    }

    private static final Duration WITHIN = Duration.ofSeconds(25);

    @Override
    public Set<Network.Capability> needs() {
        return absent == Absent.CUT_OFF ? Set.of(Network.Capability.FILTER) : Set.of();
    }

    @Override
    public void strike(FaultContext arena) {
        PeerUnderTest victim = arena.peer(Target.FOLLOWER);
        List<PeerUnderTest> others = arena.cluster().others(victim);
        if (absent == Absent.DOWN) {
            victim.kill();
            arena.say(victim.name() + " is down");
        } else if (absent == Absent.CUT_OFF) {
            others.forEach(other -> cut(arena, victim, other));
            arena.say(victim.name() + " is cut off");
        }
        for (int i = 0; i < rounds; i++) {
            PeerUnderTest leader = arena.cluster().awaitLeader();
            Bulk.fillOneLogFile(arena, leader);
            (absent == Absent.NOBODY ? arena.cluster().peers() : others).forEach(peer -> snapshot(arena, peer));
        }
        if (absent == Absent.DOWN) {
            victim.start();
        } else if (absent == Absent.CUT_OFF) {
            arena.network().heal();
        }
    }

    private static void cut(FaultContext arena, PeerUnderTest one, PeerUnderTest other) {
        arena.network().silence(one.number(), other.number());
        arena.network().silence(other.number(), one.number());
    }

    static void snapshot(FaultContext arena, PeerUnderTest peer) {
        try {
            peer.client().admin(WITHIN).createSnapshot(CreateSnapshotRequest.getDefaultInstance());
            arena.say(peer.name() + " took a snapshot, its log begins at "
                    + peer.status().map(PeerStatusResponse::getLogStartIndex).orElse(-1L));
        } catch (StatusRuntimeException e) {
            arena.say("no snapshot on " + peer.name() + ": " + e.getMessage());
        }
    }
}
