package io.cairn.consensus.bootstrap;

import java.time.Instant;

/**
 * The revision at which a restored cluster begins. It must be above all that earlier clusters issued, including those
 * that left no backup, such as an earlier restore of the same one. Only the clock knows about them: a cluster that began
 * at the clock's revision never catches up with it.
 */
final class FirstRevision {
    /** No cluster began by the clock before. A late epoch keeps revisions short. */
    private static final long EPOCH_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /**
     * More than a cluster sustains over its life. Revisions stay below 10^14, which Lua's and other JSON encoders print
     * exactly, until 2057.
     */
    private static final long REVISIONS_PER_MILLI = 100;

    /** What etcd recommends for a restore: more than clients can have seen since a backup. */
    private static final long BUMP_WITHOUT_CLOCK = 1_000_000_000;

    private FirstRevision() {}

    /** @param highestRevision the highest revision of any known backup */
    static long at(long millis, long highestRevision) {
        return isAhead(millis, highestRevision) ? byClock(millis) : Math.addExact(highestRevision, BUMP_WITHOUT_CLOCK);
    }

    /** False if this clock is wrong, or that of an earlier restore was. */
    static boolean isAhead(long millis, long highestRevision) {
        return byClock(millis) > highestRevision;
    }

    private static long byClock(long millis) {
        return (millis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
    }
}
