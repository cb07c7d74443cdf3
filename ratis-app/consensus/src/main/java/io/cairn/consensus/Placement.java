package io.cairn.consensus;

/**
 * Where a peer runs, and how much its operator wants it to lead.
 *
 * @param zone the name of the peers that may fail together with this one; empty if it has none
 * @param leaderPriority from 0 to {@link #PRIORITY_MAX}. The healthy voter with the highest value leads
 */
public record Placement(String zone, int leaderPriority) {
    public static final Placement NONE = new Placement("", 0);
    public static final int PRIORITY_MAX = 100;
}
