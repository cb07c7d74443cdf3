package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.Random;
import java.util.function.LongSupplier;

/** The state of elections that a peer keeps in addition to Ratis' own, as a voter and as a candidate. Thread-safe. */
public record ElectionState(ElectionTimer timer, CandidateOrder order, GrantedVotes granted) {
    /** @param term the current term; does not block */
    public ElectionState(Duration electionTimeout, LongSupplier term, Clock clock) {
        this(
                new ElectionTimer(electionTimeout, term, clock, new Random()),
                new CandidateOrder(electionTimeout, clock),
                new GrantedVotes());
    }
}
