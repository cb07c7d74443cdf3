package io.cairn.consensus.control;

/** What {@link LeaderPolicy} requires of a leader. The reason of each action is for the log. */
sealed interface LeaderAction {
    record Transfer(long successor, String reason) implements LeaderAction {}

    /** A transfer that only priorities call for. It must not risk a pause, so the successor is tested first. */
    record Prefer(long successor, String reason) implements LeaderAction {}

    /** Ends the term without a successor, so that the other voters hold an ordinary election. */
    record StepDown(String reason) implements LeaderAction {}
}
