package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.Role;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.chaos.fault.CrashTrigger;
import io.cairn.store.model.CrashPoint;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Crashes one peer at a given point, in a cluster that snapshots often, while clients write through all peers. */
final class CrashRun {
    /** Lets a few writes fill a log segment, since only whole segments are purged. */
    private static final String BALLAST = "x".repeat(64 << 10);

    /** The maximum number of hits before a crash. About this many entries are written in a second or two. */
    private static final int HITS_MAX = 50;

    /** The number of writes to wait for after the crash. */
    private static final int WRITES = 50;

    private final Cluster cluster;
    private final CrashPoint point;
    private final Random random;

    /**
     * The state after the crash.
     *
     * @param victim the crashed peer
     * @param revision the revision before the first write
     */
    record Crashed(PeerProcess victim, Writers writers, long revision) {
        /** Restarts the victim and checks that nothing is lost and all peers have the same state. */
        void assertNothingLost(Cluster cluster) {
            victim.jvm();
            cluster.start();
            writers.assertExactlyOnce(victim.client(), revision);
            cluster.assertSameState();
        }
    }

    CrashRun(Cluster cluster, CrashPoint point, Random random) {
        this.cluster = cluster;
        this.point = point;
        this.random = random;
    }

    /** Number of hits until the crash; more than one only for points that are hit in quick succession. */
    private int hits() {
        return switch (point) {
            case BATCH_MADE,
                    ENTRY_MADE,
                    ENTRY_APPENDED,
                    BATCH_TAKEN,
                    ENTRY_DELIVERED,
                    ENTRY_WRITTEN,
                    ENTRY_PUBLISHED,
                    ENTRY_ANSWERED -> 1 + random.nextInt(HITS_MAX);
            default -> 1;
        };
    }

    /** Crashes a peer of a running cluster, never the initial leader. */
    Crashed run() {
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess victim = pick(cluster.others(leader));
        List<PeerProcess> others = cluster.others(victim);
        long applied = victim.status().getApplied();
        victim.kill();
        if (CrashTrigger.of(point) == CrashTrigger.INSTALL) {
            leaveBehind(applied, others);
        }
        long revision = Await.response(
                "a linearizable read through " + leader.name(),
                () -> leader.client().revision());
        arm(victim);
        Writers writers = Writers.start(2, BALLAST, cluster.peers());
        try (writers) {
            provoke(victim);
            assertCrashed(victim);
            writers.awaitMore(WRITES, Duration.ofMinutes(4));
        }
        return new Crashed(victim, writers, revision);
    }

    /** Crashes a peer during the cluster's first start. */
    Crashed bootstrap() {
        return bootstrap(pick(cluster.peers()));
    }

    Crashed bootstrap(PeerProcess victim) {
        arm(victim);
        cluster.others(victim).forEach(PeerProcess::start);
        assertCrashed(victim);
        return new Crashed(victim, Writers.start(0, List.of()), 1);
    }

    private PeerProcess pick(List<PeerProcess> among) {
        return among.get(random.nextInt(among.size()));
    }

    /** Starts the victim with the crash point enabled. */
    void arm(PeerProcess victim) {
        victim.jvm("-D" + CrashPoint.PROPERTY + "=" + point + "@" + hits());
        victim.start();
    }

    void assertCrashed(PeerProcess victim) {
        assertEquals(CrashPoint.EXIT, victim.exitCode(Await.LONG), () -> point + " was not reached: " + victim.tail());
        assertTrue(victim.errors().contains("ended at " + point), victim::errors);
    }

    /** Writes until every other peer's log starts past what the victim has applied. */
    private static void leaveBehind(long applied, List<PeerProcess> others) {
        Writers many = Writers.start(2, BALLAST, others);
        try (many) {
            Await.until(
                    "the logs of the others begin later",
                    () -> others.stream().allMatch(p -> p.status().getRaftLogStartIndex() > applied + 1));
        }
    }

    private void provoke(PeerProcess victim) {
        switch (CrashTrigger.of(point)) {
            case NONE, SNAPSHOT, INSTALL, BOOTSTRAP, RESTORE -> {}
            case LEADING, ELECTION -> moveLeader(victim);
            case BACKUP -> {
                awaitReadyOrGone(victim);
                Await.until("it crashes while a backup is saved", () -> {
                    saveBackup(victim);
                    return !victim.alive();
                });
            }
        }
    }

    private static void awaitReadyOrGone(PeerProcess victim) {
        Await.until(
                victim.name() + " is ready",
                () -> !victim.alive() || victim.status().getReady());
    }

    /** Transfers leadership until the victim crashes: a transfer may fail, and leaders also change on their own. */
    private void moveLeader(PeerProcess victim) {
        awaitReadyOrGone(victim);
        Await.until("it crashes when leadership moves", () -> {
            for (PeerProcess peer : victim.alive() ? cluster.peers() : List.<PeerProcess>of()) {
                if (peer.status().getRole() == Role.LEADER) {
                    moveLeader(peer, victim);
                }
            }
            return !victim.alive();
        });
    }

    private void moveLeader(PeerProcess from, PeerProcess victim) {
        PeerProcess to = CrashTrigger.of(point) == CrashTrigger.LEADING
                ? victim
                : cluster.others(from, victim).get(0);
        if (to != from) {
            from.client()
                    .maintenance()
                    .moveLeader(MoveLeaderRequest.newBuilder()
                            .setTargetID(to.status().getId())
                            .build());
        }
    }

    private static void saveBackup(PeerProcess victim) {
        try {
            victim.client()
                    .admin()
                    .saveBackup(SaveBackupRequest.getDefaultInstance())
                    .forEachRemaining(part -> {});
        } catch (StatusRuntimeException crashedMeanwhile) {
            return;
        }
    }
}
