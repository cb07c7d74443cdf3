package io.cairn.statemachine;

import java.util.List;

/**
 * The Raft configuration, as of an applied configuration entry.
 *
 * @param current voters and listeners of the configuration
 * @param previous voters and listeners of the old configuration during joint consensus; otherwise empty
 */
public record Configuration(List<Participant> current, List<Participant> previous) {
    public static final Configuration EMPTY = new Configuration(List.of(), List.of());

    /**
     * @param id Raft id, never 0
     * @param address host:port of the peer port
     */
    public record Participant(long id, String address, boolean voter) {}

    public Configuration {
        current = List.copyOf(current);
        previous = List.copyOf(previous);
    }

    public boolean isStable() {
        return previous.isEmpty();
    }

    /** The ids of the current voters and listeners. */
    public List<Long> memberIds() {
        return current.stream().map(Participant::id).toList();
    }

    /** Whether the peer is in the current or the previous configuration. */
    public boolean includes(long id) {
        return current.stream().anyMatch(p -> p.id() == id) || previous.stream().anyMatch(p -> p.id() == id);
    }
}
