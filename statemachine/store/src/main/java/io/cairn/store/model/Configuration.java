package io.cairn.store.model;

import io.cairn.common.Majority;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Raft configuration, as of an applied configuration entry.
 *
 * @param current voters and listeners of the configuration
 * @param previous voters and listeners of the old configuration during joint consensus; otherwise empty
 */
public record Configuration(List<Participant> current, List<Participant> previous) {
    public static final Configuration EMPTY = new Configuration(List.of(), List.of());

    /**
     * A voter or listener in the Raft configuration.
     *
     * @param id Raft ID, never 0
     * @param address host:port of the peer port
     */
    public record Participant(long id, String address, boolean voter) {
        /** Returns a description for log messages, such as {@code voter 1ff547377af71ffd at 10.0.0.1:2380}. */
        @Override
        public String toString() {
            return (voter ? "voter " : "learner ") + Long.toHexString(id) + " at " + address;
        }
    }

    public Configuration {
        current = List.copyOf(current);
        previous = List.copyOf(previous);
    }

    public boolean isStable() {
        return previous.isEmpty();
    }

    /** Returns the IDs of the current voters and listeners. */
    public List<Long> memberIds() {
        return current.stream().map(Participant::id).toList();
    }

    /** Returns the IDs of the voters. During joint consensus, these are the voters of both configurations. */
    public List<Long> voterIds() {
        return Stream.concat(current.stream(), previous.stream())
                .filter(Participant::voter)
                .map(Participant::id)
                .distinct()
                .toList();
    }

    /** Returns whether the peer is in the current or the previous configuration. */
    public boolean includes(long id) {
        return current.stream().anyMatch(p -> p.id() == id) || previous.stream().anyMatch(p -> p.id() == id);
    }

    /** Returns whether the peer is a voter in the current or the previous configuration. */
    public boolean hasVoter(long id) {
        return Stream.concat(current.stream(), previous.stream()).anyMatch(p -> p.id() == id && p.voter());
    }

    /** Returns the host:port of a peer in the current or the previous configuration, or empty if it is in neither. */
    public Optional<String> address(long id) {
        return Stream.concat(current.stream(), previous.stream())
                .filter(p -> p.id() == id)
                .map(Participant::address)
                .findFirst();
    }

    /**
     * Returns whether these peers include a majority of the voters. During joint consensus, they must include a
     * majority of both sets of voters.
     */
    public boolean isMajority(Set<Long> peers) {
        return isMajority(current, peers) && (isStable() || isMajority(previous, peers));
    }

    private static boolean isMajority(List<Participant> participants, Set<Long> peers) {
        int voters = 0;
        int included = 0;
        for (Participant participant : participants) {
            if (participant.voter()) {
                voters++;
                included += peers.contains(participant.id()) ? 1 : 0;
            }
        }
        return Majority.isReached(included, voters);
    }
}
