package io.cairn.chaos.fault;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.MemberFault.LeaderTransfers;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;

/** Triggers actions that peers would eventually take on their own. */
final class Provoke {
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BETWEEN = Duration.ofMillis(300);

    /** Gives up after this many fills, whether or not the peer will need a snapshot. */
    private static final int FILLS_MAX = 4;

    private Provoke() {}

    /** Makes one attempt, which may not reach the crash point. */
    static void step(FaultContext arena, CrashWay way, PeerUnderTest victim) {
        switch (way) {
            case BY_ITSELF, FOUNDING, INSTALL -> {}
            case ELECTION -> transfer(arena, victim, false);
            case LEADING -> transfer(arena, victim, true);
            case BACKUP -> backup(victim);
            case SNAPSHOT -> {
                Bulk.fillOneLogFile(arena, arena.cluster().awaitLeader());
                PurgeStorm.snapshot(arena, victim);
            }
        }
    }

    private static void transfer(FaultContext arena, PeerUnderTest victim, boolean toIt) {
        arena.cluster().leader().ifPresent(leader -> {
            List<PeerUnderTest> others = arena.cluster().others(leader);
            List<PeerUnderTest> next =
                    others.stream().filter(peer -> toIt == (peer == victim)).toList();
            if (!next.isEmpty()) {
                LeaderTransfers.transfer(arena, leader, arena.oneOf(next));
            }
        });
        Await.pause(BETWEEN);
    }

    private static void backup(PeerUnderTest victim) {
        try {
            victim.client()
                    .admin(BACKUP_TIMEOUT)
                    .saveBackup(SaveBackupRequest.getDefaultInstance())
                    .forEachRemaining(part -> {});
        } catch (StatusRuntimeException itEnded) {
            victim.client().reconnect();
        }
    }

    /** Fills and purges the other peers' logs until they no longer have the entries that the stopped victim needs. */
    static void leaveBehind(FaultContext arena, PeerUnderTest victim) {
        List<PeerUnderTest> others = arena.cluster().others(victim);
        long known = others.stream().mapToLong(Provoke::committed).max().orElse(0);
        for (int i = 0; i < FILLS_MAX && others.stream().anyMatch(peer -> logStart(peer) <= known); i++) {
            Bulk.fillOneLogFile(arena, arena.cluster().awaitLeader());
            others.forEach(peer -> PurgeStorm.snapshot(arena, peer));
        }
    }

    private static long committed(PeerUnderTest peer) {
        return peer.status().map(PeerStatusResponse::getCommit).orElse(0L);
    }

    private static long logStart(PeerUnderTest peer) {
        return peer.status().map(PeerStatusResponse::getLogStartIndex).orElse(0L);
    }
}
