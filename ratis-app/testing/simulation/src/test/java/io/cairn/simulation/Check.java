package io.cairn.simulation;

import java.util.Objects;
import java.util.function.Supplier;

/** What the simulation checks. */
enum Check {
    READS_EQUAL_THE_MODEL,
    OUTCOMES_ARE_TRUE,
    EACH_RECORD_TAKES_EFFECT_ONCE,
    ONLY_MISSED_RECORDS_STOP_A_CURSOR,
    REMOVED_MEANS_GONE,
    KEPT_MEANS_KEPT,
    DUE_WORK_IS_DONE,
    PROGRESS,
    ENTRIES_ARE_SHORT,
    COPIES_AGREE,
    NOTHING_THROWS;

    void require(boolean holds, Supplier<String> message) {
        if (!holds) {
            throw new Violation(this, message.get(), null);
        }
    }

    void requireEqual(Object expected, Object actual, Supplier<String> what) {
        require(Objects.equals(expected, actual), () -> what.get() + ": expected " + expected + ", but was " + actual);
    }
}
