package io.cairn.server.health;

import io.cairn.api.admin.Finding;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Topology;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** The health rules about the preferred leader, zones and a standby. */
final class TopologyRules {
    /** A healthy learner is less than a second behind. This is longer than a failover, and than a restart takes. */
    private static final Duration LEARNER_LAG_MAX = Duration.ofSeconds(30);

    private TopologyRules() {}

    static List<Finding> evaluate(PeerStatusResponse status) {
        List<Finding> findings = new ArrayList<>();
        Topology topology = status.getTopology();
        if (!topology.getPreference().isEmpty()) {
            findings.add(
                    Rule.PREFERRED_NOT_LEADING.ofPeer("leads in place of another voter: " + topology.getPreference()));
        }
        // Voters that are all in one zone are not meant to outlast it.
        if (topology.getSpansZones() && !topology.getZoneRisk().isEmpty()) {
            findings.add(Rule.QUORUM_IN_ONE_ZONE.ofPeer("leads a cluster in which " + topology.getZoneRisk()));
        }
        Duration lag = Duration.ofMillis(status.getLearnerLagMs());
        if (lag.compareTo(LEARNER_LAG_MAX) > 0) {
            findings.add(Rule.LEARNER_BEHIND.ofPeer(
                    "may lack the writes of the last " + GoDuration.format(lag.truncatedTo(ChronoUnit.SECONDS))));
        }
        return findings;
    }
}
