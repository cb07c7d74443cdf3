package io.cairn.consensus.control;

/** What {@link LeaderPolicy} requires of a leader. */
sealed interface LeaderAction {
    /** Returns the cause, for the log. */
    String reason();

    record Transfer(long successor, String reason) implements LeaderAction {}

    /** Ends the term without a successor, so that the other voters hold an ordinary election. */
    record StepDown(String reason) implements LeaderAction {}
}
