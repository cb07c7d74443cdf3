package io.cairn.consensus.snapshot;

import java.time.Duration;

/**
 * Defines when to take a snapshot and how much of the Raft log to retain.
 *
 * @param raftLogMaxBytes maximum Raft log size on disk, including preallocation
 * @param segmentBytes size of one Raft log file, the unit in which the Raft log grows and is purged
 * @param raftLogEntriesMax entries that the Raft log should not exceed, since each entry takes heap space; overrides
 *     {@code everyEntries}
 * @param everyBytes the batch bytes applied since the last snapshot at which the next snapshot is due
 * @param everyEntries the number of entries applied since the last snapshot at which the next snapshot is due
 * @param maxAge the time since the last snapshot at which the next snapshot is due, if anything changed
 */
public record SnapshotPolicy(
        long raftLogMaxBytes,
        long segmentBytes,
        long raftLogEntriesMax,
        long everyBytes,
        long everyEntries,
        Duration maxAge) {
    /** The number of segments that may be written between two disk checks. */
    private static final int SEGMENTS_AHEAD = 2;

    /**
     * The fraction of the Raft log limit up to which a due snapshot may be delayed, so that other peers take their
     * snapshots first. See {@link Stagger}.
     */
    private static final double WAIT_UNTIL = 0.5;

    /** The time between snapshots as a multiple of their duration, if the Raft log has room. They then take a twentieth of the time. */
    private static final int SPACING = 20;

    /** Fraction of the Raft log limit up to which snapshotted entries are retained for lagging followers. */
    private static final double RETAIN_UNTIL = 0.75;

    /** A store retains this fraction of its size as Raft log, because a transfer of the store takes that much longer than a replay. */
    private static final long STORE_BYTES_PER_RETAINED_BYTE = 2048;

    private static final long STORE_BYTES_PER_RETAINED_ENTRY = 1 << 20;

    boolean isDue(long bytes, long entries, Duration age) {
        return entries > 0
                && (bytes >= everyBytes
                        || entries >= Math.min(everyEntries, raftLogEntriesMax / 2)
                        || age.compareTo(maxAge) >= 0);
    }

    /**
     * Returns whether a due snapshot may be delayed so that other peers take their snapshots first. Once the Raft log
     * is half full, the snapshot is taken immediately, because writers may fill the other half of the Raft log while
     * the snapshot is written, and must not be blocked.
     */
    boolean canWait(long raftLogBytes) {
        return raftLogBytes < raftLogMaxBytes * WAIT_UNTIL;
    }

    /**
     * Returns whether a snapshot that is due for its bytes should be postponed because it would follow the previous one too soon.
     *
     * @param took how long the previous snapshot took
     */
    boolean isTooSoon(Duration age, Duration took, long raftLogBytes) {
        return age.compareTo(took.multipliedBy(SPACING)) < 0 && !isUrgent(raftLogBytes + SEGMENTS_AHEAD * segmentBytes);
    }

    /** Returns whether the Raft log is too full to keep anything that a snapshot covers. */
    boolean isUrgent(long raftLogBytes) {
        return raftLogBytes >= raftLogMaxBytes * RETAIN_UNTIL;
    }

    /**
     * Returns whether another segment could exceed the limit, in which case writes must stop until a snapshot frees
     * space.
     */
    boolean isFull(long raftLogBytes) {
        return raftLogBytes >= fullBytes(raftLogMaxBytes, segmentBytes);
    }

    /** Returns the size of the Raft log at which writes stop. */
    public static long fullBytes(long raftLogMaxBytes, long segmentBytes) {
        return raftLogMaxBytes - SEGMENTS_AHEAD * segmentBytes;
    }

    /**
     * Returns whether a follower must stop accepting entries. It does so later than a leader stops appending them, so that
     * peers that are all equally full can still commit the first entry of a new leader.
     */
    boolean rejectsEntries(long raftLogBytes) {
        return isFull(raftLogBytes - segmentBytes);
    }

    /**
     * Returns whether the Raft log is too full to be retained for a peer that is receiving a snapshot. Triggers early
     * enough to purge before writes would have to stop.
     */
    boolean overridesHolds(long raftLogBytes) {
        return raftLogBytes >= holdLimitBytes();
    }

    /** Returns the Raft log size at which holds are ignored. */
    long holdLimitBytes() {
        return Math.max(0, raftLogMaxBytes - (SEGMENTS_AHEAD + 1) * segmentBytes);
    }

    /** Returns how much the Raft log may grow before holds are ignored, allowing for the next segment. */
    long headroomBytes(long raftLogBytes) {
        return holdLimitBytes() - segmentBytes - raftLogBytes;
    }

    /**
     * Returns how many bytes of entries must follow a snapshot before the Raft log is purged up to that snapshot. The
     * delay lets lagging followers catch up from the Raft log.
     */
    long retainBytes(long storeBytes) {
        return Math.max(everyBytes, storeBytes / STORE_BYTES_PER_RETAINED_BYTE);
    }

    /**
     * Like {@link #retainBytes}, but in entries. It is only half of the entries between two snapshots, because a restart parses every retained
     * entry. By default that is 5,000 entries, as in etcd.
     *
     * @param archived whether a continuous backup reads the Raft log. Unlike a follower, it cannot replace missed entries with a snapshot, so as many are retained as the heap allows
     */
    long retainEntries(boolean archived, long storeBytes) {
        long wanted = Math.max(everyEntries / 2, storeBytes / STORE_BYTES_PER_RETAINED_ENTRY);
        return archived ? raftLogEntriesMax / 2 : Math.min(wanted, raftLogEntriesMax / 2);
    }
}
