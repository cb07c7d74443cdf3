package io.cairn.consensus;

import java.util.List;

/**
 * What the leader concludes from the {@link Placement} of the voters.
 *
 * @param successors the other voters, with the best successor first
 * @param preference why a voter with a higher priority does not lead; empty if there is none
 * @param zoneRisk which zone the quorum depends on; empty if none does
 * @param spansZones whether the voters are in more than one zone
 */
public record Topology(List<Long> successors, String preference, String zoneRisk, boolean spansZones) {
    public Topology {
        successors = List.copyOf(successors);
    }
}
