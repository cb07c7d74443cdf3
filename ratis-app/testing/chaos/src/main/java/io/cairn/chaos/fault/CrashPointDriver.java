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
final class CrashPointDriver {
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BETWEEN = Duration.ofMillis(300);

    /** The maximum number of times that the Raft log is filled, whether or not the victim needs a snapshot by then. */
    private static final int FILLS_MAX = 4;

    private CrashPointDriver() {}

    /** Makes one attempt, which may not reach the crash point. */
    static void step(FaultContext context, CrashTrigger trigger, PeerUnderTest victim) {
        switch (trigger) {
            case NONE, BOOTSTRAP, INSTALL, RESTORE -> {}
            case ELECTION -> transfer(context, victim, false);
            case LEADING -> transfer(context, victim, true);
            case BACKUP -> backup(victim);
            case SNAPSHOT -> {
                LogFiller.fillOneLogFile(context, context.cluster().awaitLeader());
                PurgeStorm.snapshot(context, victim);
            }
        }
    }

    private static void transfer(FaultContext context, PeerUnderTest victim, boolean toIt) {
        context.cluster().leader().ifPresent(leader -> {
            List<PeerUnderTest> others = context.cluster().others(leader);
            List<PeerUnderTest> next =
                    others.stream().filter(peer -> toIt == (peer == victim)).toList();
            if (!next.isEmpty()) {
                LeaderTransfers.transfer(context, leader, context.oneOf(next));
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

    /**
     * Fills and purges the other peers' Raft logs until they no longer have the entries that the stopped victim needs.
     */
    static void leaveBehind(FaultContext context, PeerUnderTest victim) {
        List<PeerUnderTest> others = context.cluster().others(victim);
        long known =
                others.stream().mapToLong(CrashPointDriver::committed).max().orElse(0);
        for (int i = 0; i < FILLS_MAX && others.stream().anyMatch(peer -> raftLogStart(peer) <= known); i++) {
            LogFiller.fillOneLogFile(context, context.cluster().awaitLeader());
            others.forEach(peer -> PurgeStorm.snapshot(context, peer));
        }
    }

    private static long committed(PeerUnderTest peer) {
        return peer.status().map(PeerStatusResponse::getCommit).orElse(0L);
    }

    private static long raftLogStart(PeerUnderTest peer) {
        return peer.status().map(PeerStatusResponse::getRaftLogStartIndex).orElse(0L);
    }
}
