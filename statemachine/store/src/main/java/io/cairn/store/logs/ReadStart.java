package io.cairn.store.logs;

import io.cairn.store.model.Bookmark;

/** The point at which a read begins. */
public sealed interface ReadStart {
    /** Starts at the oldest record that exists. */
    ReadStart OLDEST = new Resume(new Bookmark(0, Long.MAX_VALUE));

    /** Starts where an earlier read stopped. */
    record Resume(Bookmark bookmark) implements ReadStart {}

    /** Starts at a position. This is valid only for a single log. */
    record Position(long position) implements ReadStart {}

    /**
     * Starts at the first record that was appended at or after this time, in milliseconds since the epoch.
     *
     * @param skipsRemoved true to continue, and false to fail, if records from that time on were trimmed or deleted
     */
    record Time(long millis, boolean skipsRemoved) implements ReadStart {}

    /** Starts this many records before the end, or at the oldest record if there are fewer. */
    record Last(long records) implements ReadStart {}
}
