package io.cairn.store.logs;

import io.cairn.store.model.Bookmark;

/** Where a reader begins. */
public sealed interface ReadStart {
    /** At the oldest record that exists. */
    ReadStart OLDEST = new Resume(new Bookmark(0, Long.MAX_VALUE));

    /** Where a reader has stopped. */
    record Resume(Bookmark bookmark) implements ReadStart {}

    /** At a position, which only a single log has. */
    record Position(long position) implements ReadStart {}

    /**
     * At the first record that was appended at or after this time, in milliseconds since the epoch.
     *
     * @param skipsRemoved whether to pass over such records that were trimmed or deleted, instead of failing
     */
    record Time(long millis, boolean skipsRemoved) implements ReadStart {}

    /** This many records before the end, or at the oldest record if there are fewer. */
    record Last(long records) implements ReadStart {}
}
