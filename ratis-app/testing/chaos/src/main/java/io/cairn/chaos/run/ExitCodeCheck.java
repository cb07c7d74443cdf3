package io.cairn.chaos.run;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.store.model.CrashPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** Checks exit codes. A peer must not exit on its own unless a fault has affected its files or its disk. */
final class ExitCodeCheck {
    /** A clean stop, 128 + SIGKILL, 128 + SIGTERM, and the code reserved for crash points. */
    private static final Set<Integer> EXPECTED = Set.of(0, 137, 143, CrashPoint.EXIT);

    /** The exit code of a peer that was removed from its cluster. */
    private static final int REMOVED = 4;

    private final ClusterUnderTest cluster;
    private final Set<PeerUnderTest> mayExit;

    /** @param mayExit the peers whose files or disks a fault has affected */
    ExitCodeCheck(ClusterUnderTest cluster, Set<PeerUnderTest> mayExit) {
        this.cluster = cluster;
        this.mayExit = mayExit;
    }

    List<String> violations() {
        List<String> found = new ArrayList<>();
        cluster.peers().forEach(peer -> check(peer, EXPECTED::contains, found));
        cluster.retired().forEach(peer -> check(peer, code -> EXPECTED.contains(code) || code == REMOVED, found));
        return found;
    }

    private void check(PeerUnderTest peer, IntPredicate expected, List<String> found) {
        if (!mayExit.contains(peer)) {
            peer.exits().stream()
                    .filter(code -> !expected.test(code))
                    .forEach(code -> found.add(
                            "fail-stop: " + peer.name() + " exited unexpectedly with code " + code + ", see its log"));
        }
    }
}
