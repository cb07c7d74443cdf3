package io.cairn.consensus.restore;

import java.time.Instant;

/**
 * Computes the revision at which a restored cluster begins. It must exceed every revision that earlier clusters issued,
 * including clusters that left no backup, such as an earlier restore of the same backup. It is therefore derived from
 * the clock, which advances faster than any cluster issues revisions.
 */
final class FirstRevision {
    /**
     * The date from which revisions are counted, in milliseconds since 1970. No cluster derived its first revision from
     * the clock before this date. A late epoch keeps revisions short.
     */
    private static final long EPOCH_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /**
     * The number of revisions per millisecond of the clock. This rate is higher than any cluster sustains over its
     * lifetime. Until 2057, revisions stay below 10^14, which Lua's and other JSON encoders print exactly.
     */
    private static final long REVISIONS_PER_MILLI = 100;

    /**
     * The amount that is added to the highest known revision if the clock is too far behind to be used. It is the
     * increment that etcd recommends for a restore. It exceeds the number of revisions that clients can have seen since
     * a backup.
     */
    private static final long BUMP_WITHOUT_CLOCK = 1_000_000_000;

    private FirstRevision() {}

    /**
     * Returns the first revision of a cluster that is bootstrapped at this time.
     *
     * @param highestRevision the highest revision of any known backup
     */
    static long at(long millis, long highestRevision) {
        return isAhead(millis, highestRevision) ? byClock(millis) : Math.addExact(highestRevision, BUMP_WITHOUT_CLOCK);
    }

    /**
     * Returns whether the revision derived from the clock exceeds the highest known revision. Returns false if this
     * clock is too far behind, or if the clock was too far ahead during an earlier restore.
     */
    static boolean isAhead(long millis, long highestRevision) {
        return byClock(millis) > highestRevision;
    }

    private static long byClock(long millis) {
        return (millis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
    }
}
