package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.chaos.fault.CrashTrigger;
import io.cairn.store.model.CrashPoint;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A peer recovers from a crash at any point without losing acknowledged writes. Each run picks different crash points:
 * {@code -Dcairn.crash.seed=} repeats a run; {@code -Dcairn.crash.points=} selects points by name, or {@code all}.
 */
@Tag("slow")
@Tag("storage")
class CrashPointIT {
    private static final int SAMPLE = 4;

    /** Each step is brief; spurious elections on a busy host are out of scope here. */
    private static final String LONG_ELECTION_TIMEOUT = "--election-timeout=2s";

    /** A peer with this timeout lets any other peer be elected first. */
    private static final String NO_EARLY_ELECTION = "--election-timeout=20s";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final long seed = Long.getLong("cairn.crash.seed", System.nanoTime());
    private final Random random = new Random(seed);

    /** Crash points of either a running cluster or cluster bootstrap. */
    private List<CrashPoint> points(boolean bootstrapping, int sample) {
        List<CrashPoint> all = new ArrayList<>(Arrays.stream(CrashPoint.values())
                .filter(p -> CrashTrigger.of(p) != CrashTrigger.RESTORE)
                .filter(p -> p != CrashPoint.JOINED && (CrashTrigger.of(p) == CrashTrigger.BOOTSTRAP) == bootstrapping)
                .toList());
        String named = System.getProperty("cairn.crash.points", "");
        if (named.isEmpty()) {
            Collections.shuffle(all, random);
            all = all.subList(0, sample);
        } else if (!named.equals("all")) {
            List<String> names = Arrays.asList(named.split(","));
            all.removeIf(p -> !names.contains(p.name()));
        }
        System.out.println("crash points of seed " + seed + ": " + all);
        return all;
    }

    @Test
    void shouldLoseNoWriteAtAnyCrashPoint() {
        List<CrashPoint> points = points(false, SAMPLE);
        Cluster cluster =
                clusters.of(3, directory, "--snapshot-raft-log-bytes=1MiB").start();
        for (CrashPoint point : points) {
            System.out.println("crash at " + point);
            new CrashRun(cluster, point, random).run().assertNothingLost(cluster);
        }
    }

    @Test
    void shouldBootstrapDespiteACrashAtAnyPoint() {
        for (CrashPoint point : points(true, 1)) {
            Cluster cluster = clusters.of(3, Directories.make(directory.resolve(point.name())), LONG_ELECTION_TIMEOUT);
            new CrashRun(cluster, point, random).bootstrap().assertNothingLost(cluster);
            cluster.peer(1).client().put("k", "v");
            cluster.close();
        }
    }

    /**
     * After its restart, the deciding peer already belongs to a cluster. The other peers must still become initial
     * members of that cluster, although they were never notified.
     */
    @Test
    void shouldBootstrapWhenTheDecidingPeerCrashesBeforeNotifyingTheOthers() {
        Cluster cluster = clusters.of(3, directory, LONG_ELECTION_TIMEOUT);
        new CrashRun(cluster, CrashPoint.INITIAL_MEMBERS_RECORDED, random)
                .bootstrap(cluster.peer(1))
                .assertNothingLost(cluster);
        cluster.peer(3).client().put("k", "v");
        assertEquals(3, cluster.peer(2).client().members().size());
    }

    /**
     * Once the joiner is a voter, the cluster cannot commit without it. The joiner's restart must therefore not depend
     * on a commit.
     *
     * @param timeout the other peer's election timeout; with the longer one, the joiner is elected before it has finished its join
     */
    @ParameterizedTest
    @ValueSource(strings = {LONG_ELECTION_TIMEOUT, NO_EARLY_ELECTION})
    void shouldGrowWhenAJoinerCrashesRightAfterBecomingAVoter(String timeout) {
        Cluster cluster = clusters.of(1, directory, LONG_ELECTION_TIMEOUT).start();
        PeerProcess first = cluster.awaitLeader();
        PeerProcess joiner = cluster.joiner(directory);
        MemberRequests.whenHealthy(() -> MemberRequests.add(first, joiner, false));
        CrashRun run = new CrashRun(cluster, CrashPoint.JOINED, random);
        run.arm(joiner);
        run.assertCrashed(joiner);
        first.kill();
        first.start(timeout);
        joiner.jvm();
        cluster.start();
        joiner.client().put("k", "v");
        cluster.assertSameState();
    }

    /** The long election timeout of the others lets the replacement be elected before it has finished its join. */
    @Test
    void shouldServeWhenAReplacementCrashesRightAfterBecomingAVoter() {
        Cluster cluster = clusters.of(3, directory, LONG_ELECTION_TIMEOUT).start();
        PeerProcess replacement = cluster.others(cluster.awaitLeader()).get(0);
        replacement.kill();
        replacement.wipe();
        CrashRun run = new CrashRun(cluster, CrashPoint.JOINED, random);
        run.arm(replacement);
        run.assertCrashed(replacement);
        cluster.others(replacement).forEach(PeerProcess::kill);
        cluster.others(replacement).forEach(peer -> peer.start(NO_EARLY_ELECTION));
        replacement.jvm();
        cluster.start();
        replacement.client().put("k", "v");
        assertEquals(3, replacement.client().members().size());
        cluster.assertSameState();
    }
}
