package io.cairn.chaos.run;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.DataChecks;
import io.cairn.chaos.cluster.PeerUnderTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that no peer raises the CORRUPT alarm, and that no peer repairs itself unless a fault has corrupted its data.
 *
 * @param corrupted the peers whose files or disks a fault has affected
 */
record FalseAlarmCheck(ClusterUnderTest cluster, Set<PeerUnderTest> corrupted) {
    List<String> violations() {
        List<String> found = new ArrayList<>();
        Stream.concat(cluster.peers().stream(), cluster.retired().stream()).forEach(peer -> {
            if (peer.hasLogged(DataChecks.ALARM)) {
                found.add("integrity: " + peer.name() + " raised the CORRUPT alarm, see its log");
            }
            if (!corrupted.contains(peer) && peer.hasLogged(DataChecks.REPAIR)) {
                found.add("integrity: " + peer.name() + " repaired itself although no fault corrupted it, see its log");
            }
        });
        return found;
    }
}
