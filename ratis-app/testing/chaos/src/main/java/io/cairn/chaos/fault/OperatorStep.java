package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.PeerUnderTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A change that an {@link Operator} requests during a {@link LastingFault}. The "healthy" voter is a voter other than
 * the victim. All changes during one fault use the same healthy voter.
 */
enum OperatorStep {
    REMOVE_VICTIM,
    REMOVE_HEALTHY,
    /** Replaces the victim with a new learner. */
    REPLACE_VICTIM,
    /** Replaces the healthy voter with the victim if the victim is a learner, and otherwise with a new learner. */
    REPLACE_HEALTHY,
    TRANSFER_TO_VICTIM,
    TRANSFER_TO_HEALTHY,
    /** Promotes the victim if it is a learner, and otherwise promotes a new learner. */
    PROMOTE,
    /** Adds a new voter. */
    ADD;

    /** The number of changes per fault. A rejection takes no time, so there is time for several changes. */
    private static final int PER_FAULT = 4;

    /** Returns a few distinct changes in random order. */
    static List<OperatorStep> draw(Random random) {
        List<OperatorStep> all = new ArrayList<>(List.of(values()));
        Collections.shuffle(all, random);
        return List.copyOf(all.subList(0, PER_FAULT));
    }

    /** Returns the peer that stops serving if this change is accepted. */
    Optional<PeerUnderTest> removed(PeerUnderTest victim, PeerUnderTest healthy) {
        return switch (this) {
            case REMOVE_VICTIM, REPLACE_VICTIM -> Optional.of(victim);
            case REMOVE_HEALTHY, REPLACE_HEALTHY -> Optional.of(healthy);
            case TRANSFER_TO_VICTIM, TRANSFER_TO_HEALTHY, PROMOTE, ADD -> Optional.empty();
        };
    }
}
