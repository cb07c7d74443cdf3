package io.cairn.chaos.run;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.statemachine.CrashPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** Checks exit codes: a peer must not exit on its own unless its files were damaged. */
final class Ends {
    /** A clean stop, 128 + SIGKILL, 128 + SIGTERM, and the code reserved for crash points. */
    private static final Set<Integer> EXPECTED = Set.of(0, 137, 143, CrashPoint.EXIT);

    /** The exit code of a peer that was removed from its cluster. */
    private static final int REMOVED = 4;

    private final ClusterUnderTest cluster;
    private final Set<PeerUnderTest> excused;

    /** @param excused peers whose files or disks were damaged */
    Ends(ClusterUnderTest cluster, Set<PeerUnderTest> excused) {
        this.cluster = cluster;
        this.excused = excused;
    }

    List<String> violations() {
        List<String> found = new ArrayList<>();
        cluster.peers().forEach(peer -> poll(peer, EXPECTED::contains, found));
        cluster.retired().forEach(peer -> poll(peer, code -> EXPECTED.contains(code) || code == REMOVED, found));
        return found;
    }

    private void poll(PeerUnderTest peer, IntPredicate expected, List<String> found) {
        if (!excused.contains(peer)) {
            peer.exits().stream()
                    .filter(code -> !expected.test(code))
                    .forEach(code -> found.add(
                            "fail-stop: " + peer.name() + " stopped by itself with exit " + code + ", see its log"));
        }
    }
}
