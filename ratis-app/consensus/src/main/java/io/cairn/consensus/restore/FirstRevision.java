package io.cairn.consensus.restore;

import java.time.Instant;

/**
 * The revision at which a restored cluster begins. It must exceed every revision that earlier clusters issued,
 * including clusters that left no backup, such as an earlier restore of the same backup. It is therefore derived from
 * the clock, which advances faster than any cluster issues revisions.
 */
final class FirstRevision {
    /** No cluster derived its first revision from the clock before this date. A late epoch keeps revisions short. */
    private static final long EPOCH_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /**
     * A higher rate than any cluster sustains over its lifetime. Revisions stay below 10^14, which Lua's and other JSON
     * encoders print exactly, until 2057.
     */
    private static final long REVISIONS_PER_MILLI = 100;

    /** The increment that etcd recommends for a restore: more revisions than clients can have seen since a backup. */
    private static final long BUMP_WITHOUT_CLOCK = 1_000_000_000;

    private FirstRevision() {}

    /** @param highestRevision the highest revision of any known backup */
    static long at(long millis, long highestRevision) {
        return isAhead(millis, highestRevision) ? byClock(millis) : Math.addExact(highestRevision, BUMP_WITHOUT_CLOCK);
    }

    /**
     * Whether the revision derived from the clock exceeds the highest known revision. False if this clock is wrong, or
     * the clock of an earlier restore was.
     */
    static boolean isAhead(long millis, long highestRevision) {
        return byClock(millis) > highestRevision;
    }

    private static long byClock(long millis) {
        return (millis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
    }
}
