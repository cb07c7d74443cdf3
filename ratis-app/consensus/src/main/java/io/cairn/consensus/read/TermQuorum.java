package io.cairn.consensus.read;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Counts the voters that still report the leader's term. A newer leader would need a majority in a higher term, and any
 * two majorities overlap. A joint configuration needs a majority of both the old and the new voters. The leader counts
 * only if it is a voter. Not thread-safe, so callers must synchronize.
 */
final class TermQuorum {
    private final Configuration configuration;
    private final Set<Long> confirmed = new HashSet<>();
    private final Set<Long> responded = new HashSet<>();

    TermQuorum(Configuration configuration, long self) {
        this.configuration = configuration;
        record(self, true);
    }

    /** Returns the ids of all voters except this peer, without duplicates. */
    List<Long> others(long self) {
        Set<Long> ids = new HashSet<>();
        for (List<Participant> half : List.of(configuration.current(), configuration.previous())) {
            for (Participant participant : half) {
                if (participant.voter() && participant.id() != self) {
                    ids.add(participant.id());
                }
            }
        }
        return List.copyOf(ids);
    }

    void record(long peer, boolean sameTerm) {
        responded.add(peer);
        if (sameTerm) {
            confirmed.add(peer);
        }
    }

    boolean won() {
        return configuration.isMajority(confirmed);
    }

    /** Returns whether every voter has responded or failed to. */
    boolean complete(long self) {
        return responded.containsAll(others(self));
    }
}
