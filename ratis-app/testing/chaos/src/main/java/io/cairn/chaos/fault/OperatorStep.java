package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.PeerUnderTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * What an {@link Operator} asks for during a {@link LastingFault}. "Healthy" is one voter other than the victim, the
 * same for all changes of a fault.
 */
enum OperatorStep {
    REMOVE_VICTIM,
    REMOVE_HEALTHY,
    /** By a new learner. */
    REPLACE_VICTIM,
    /** By the victim if that is a learner, otherwise by a new learner. */
    REPLACE_HEALTHY,
    TRANSFER_TO_VICTIM,
    TRANSFER_TO_HEALTHY,
    /** Of the victim if that is a learner, otherwise of a new learner. */
    PROMOTE,
    /** Of a new voter. */
    ADD;

    /** A refusal takes no time, so one fault can meet several changes. */
    private static final int PER_FAULT = 4;

    /** Some different changes, in random order. */
    static List<OperatorStep> draw(Random random) {
        List<OperatorStep> all = new ArrayList<>(List.of(values()));
        Collections.shuffle(all, random);
        return List.copyOf(all.subList(0, PER_FAULT));
    }

    /** The peer that stops serving if this change is accepted. */
    Optional<PeerUnderTest> removed(PeerUnderTest victim, PeerUnderTest healthy) {
        return switch (this) {
            case REMOVE_VICTIM, REPLACE_VICTIM -> Optional.of(victim);
            case REMOVE_HEALTHY, REPLACE_HEALTHY -> Optional.of(healthy);
            case TRANSFER_TO_VICTIM, TRANSFER_TO_HEALTHY, PROMOTE, ADD -> Optional.empty();
        };
    }
}
