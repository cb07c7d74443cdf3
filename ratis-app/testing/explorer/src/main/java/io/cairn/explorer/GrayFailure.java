package io.cairn.explorer;

import static io.cairn.consensus.raft.ReplicationState.LAGGING;
import static io.cairn.consensus.raft.ReplicationState.NEEDS_SNAPSHOT;
import static io.cairn.consensus.raft.ReplicationState.NO_SPACE;
import static io.cairn.consensus.raft.ReplicationState.STALLED;
import static io.cairn.consensus.raft.ReplicationState.UNREACHABLE;

import io.cairn.consensus.raft.ReplicationState;
import io.cairn.explorer.Step.Verb;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The ways in which a peer can be unhealthy although it runs and responds to heartbeats. Each lasts until the peer
 * recovers.
 */
enum GrayFailure {
    /** No fsync of the Raft log returns, and no further entry is applied. */
    HUNG_DISK(Verb.HUNG_DISK, STALLED, UNREACHABLE),
    /** Each fsync of the Raft log takes most of an election timeout. */
    SLOW_DISK(Verb.SLOW_DISK),
    FULL_DISK(Verb.FULL_DISK, NO_SPACE),
    STUCK_APPLY(Verb.STUCK_APPLY),
    /** A bit is flipped in each closed segment of the Raft log. */
    CORRUPT_SEGMENTS(Verb.CORRUPT_SEGMENTS),
    /** The peer's links have less bandwidth than the clients' write rate. */
    THIN_LINK(Verb.THIN_LINK, LAGGING, STALLED),
    /** The links of the peer lose large frames, as a path with too small an MTU does. */
    SMALL_FRAMES(Verb.SMALL_FRAMES, STALLED),
    /** The peer needs a snapshot, and none of its chunks arrives. */
    ENDLESS_TRANSFER(Verb.ENDLESS_TRANSFER, NEEDS_SNAPSHOT);

    private final Verb verb;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<ReplicationState> symptoms;

    GrayFailure(Verb verb, ReplicationState... symptoms) {
        this.verb = verb;
        this.symptoms = Set.of(symptoms);
    }

    static Optional<GrayFailure> of(Verb verb) {
        return Stream.of(values()).filter(fault -> fault.verb == verb).findFirst();
    }

    /**
     * Returns whether the leader may report this state for a member with the fault. Any member that has fallen behind
     * may eventually need a snapshot. Some faults do not prevent a member from accepting entries, so they have no
     * symptom.
     */
    boolean explains(ReplicationState state) {
        return symptoms.isEmpty() || symptoms.contains(state) || state == NEEDS_SNAPSHOT;
    }

    /**
     * Returns whether a leader with the fault must transfer leadership. Corrupt segments do no harm unless a follower
     * needs them.
     */
    boolean impairsLeader() {
        return this != CORRUPT_SEGMENTS;
    }

    /** Adds the steps that give the peer this fault, and the steps that expose its effects. */
    void begin(ScenarioBuilder draft, String peer, boolean leads) {
        draft.requireMajority();
        switch (this) {
            case CORRUPT_SEGMENTS -> corruptNeededSegment(draft, peer, leads);
            case ENDLESS_TRANSFER -> {
                draft.require(!leads);
                draft.step(Verb.CUT, peer).step(Verb.ELECT).step(Verb.SNAPSHOT).impair(peer, verb);
                draft.step(Verb.HEAL, peer);
            }
            default -> lead(draft, peer, leads).impair(peer, verb);
        }
    }

    /**
     * Adds steps in which another voter misses the entries of several terms. Each term has a segment of its own, and
     * after a restart Ratis has only the last two in memory.
     */
    private void corruptNeededSegment(ScenarioBuilder draft, String peer, boolean leads) {
        String laggard = draft.presentVoterBut(peer);
        draft.step(Verb.CUT, laggard).step(Verb.ELECT).step(Verb.ELECT);
        draft.step(Verb.CRASH, peer).step(Verb.START, peer).step(Verb.SERVE, peer);
        lead(draft, peer, leads).impair(peer, verb);
        draft.step(Verb.HEAL, laggard);
    }

    private static ScenarioBuilder lead(ScenarioBuilder draft, String peer, boolean leads) {
        return leads ? draft.step(Verb.LEAD, peer) : draft;
    }
}
