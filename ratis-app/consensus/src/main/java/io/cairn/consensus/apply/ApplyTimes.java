package io.cairn.consensus.apply;

/** Receives apply durations and apply gaps. Called on the apply thread; must be quick. */
public interface ApplyTimes {
    /** Records the time taken to apply one entry. */
    void applied(long nanos);

    /**
     * Records the length of one apply gap.
     *
     * @param snapshot whether a snapshot was in progress at any time during the gap
     */
    void gap(long nanos, boolean snapshot);
}
