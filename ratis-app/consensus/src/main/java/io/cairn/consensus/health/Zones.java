package io.cairn.consensus.health;

import io.cairn.common.Majority;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** @param ofVoters the zone of each voter. A voter whose zone is empty shares it with no other */
public record Zones(List<String> ofVoters) {
    /** Describes the zone whose loss would end the quorum, if there is one. Of two such zones, it is the first by name. */
    public Optional<String> risk() {
        return named().filter(zone -> !Majority.isReached(ofVoters.size() - voters(zone), ofVoters.size()))
                .findFirst()
                .map(zone -> "the loss of the zone " + zone + " would end the quorum, because it has " + voters(zone)
                        + " of " + ofVoters.size() + " voters");
    }

    public boolean areSeveral() {
        return named().count() > 1;
    }

    private Stream<String> named() {
        return ofVoters.stream().filter(zone -> !zone.isEmpty()).distinct().sorted();
    }

    private int voters(String zone) {
        return Collections.frequency(ofVoters, zone);
    }
}
