package io.cairn.consensus.disk;

import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.DiskWatermarks;

/** Maps free space to a level. */
record DiskLevelPolicy(DiskWatermarks marks) {
    /**
     * Leaving a level requires an extra 1/n of its watermark. Without this hysteresis, the level would flap with every
     * write.
     */
    private static final int CLEAR_PART = 4;

    /**
     * FULL starts at 1/n of the watermark at which a peer gives up leadership. The remaining space is for work that was
     * already accepted, such as a flush, a compaction or a vote.
     */
    private static final int FULL_PART = 2;

    /**
     * Returns the level for the free space, given the current level.
     *
     * @param free free bytes assuming a full reserve, so that releasing or rebuilding it does not change the level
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
