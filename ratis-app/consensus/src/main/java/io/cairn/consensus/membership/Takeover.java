package io.cairn.consensus.membership;

/** What {@link TakeoverPolicy} requires of the leader. */
public sealed interface Takeover {
    /** Replaces a voter with a spare, or completes such a replacement. */
    record Replace(long voter, long spare) implements Takeover {}

    /** Clears the vacancy of a voter that has not been removed, and no longer qualifies for a takeover. */
    record Abandon() implements Takeover {}
}
