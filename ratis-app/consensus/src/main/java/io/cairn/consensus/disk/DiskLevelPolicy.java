package io.cairn.consensus.disk;

import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.DiskWatermarks;

/** Maps free space to a level. */
record DiskLevelPolicy(DiskWatermarks marks) {
    /**
     * To leave a level, free space must exceed the level's watermark by a margin, which is the watermark divided by
     * this value. For example, a level that begins below 100 MiB ends at 125 MiB. Without this hysteresis, the level
     * would flap with every write.
     */
    private static final int CLEAR_PART = 4;

    /**
     * The level FULL begins at the watermark of REFUSING divided by this value. For example, if a peer gives up
     * leadership below 100 MiB of free space, FULL begins below 50 MiB. The remaining space is for work that was
     * already accepted, such as a flush, a compaction or a vote.
     */
    private static final int FULL_PART = 2;

    /**
     * Returns the level for the free space, given the current level.
     *
     * @param free the bytes that would be free if the reserve file had its full size. Releasing or rebuilding the
     *     reserve therefore does not change the level
     */
    Level next(Level now, long free) {
        if (free < bound(Level.FULL, marks.refuseBytes() / FULL_PART, now)) {
            return Level.FULL;
        }
        if (free < bound(Level.REFUSING, marks.refuseBytes(), now)) {
            return Level.REFUSING;
        }
        if (free < bound(Level.PURGING, marks.purgeBytes(), now)) {
            return Level.PURGING;
        }
        return free < bound(Level.LOW, marks.warnBytes(), now) ? Level.LOW : Level.OK;
    }

    private static long bound(Level level, long mark, Level now) {
        return now.compareTo(level) >= 0 ? clearBytes(mark) : mark;
    }

    static long clearBytes(long mark) {
        return mark + mark / CLEAR_PART;
    }
}
