package io.cairn.store.command;

/** What an action does during a CORRUPT alarm. */
public enum OnCorruption {
    /** It runs, because it changes none of the users' data. */
    RUNS,

    /** It is rejected. */
    STOPS
}
