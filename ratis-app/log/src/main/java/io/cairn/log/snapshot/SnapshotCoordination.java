package io.cairn.log.snapshot;

import java.util.List;
import java.util.function.LongConsumer;

/**
 * Coordinates local snapshots with other peers.
 *
 * @param throttle is told how much log space is left for those peers
 * @param heldUpMicros receives the longest apply gap during each snapshot
 */
public record SnapshotCoordination(Turns turns, LogHolds holds, WriteThrottle throttle, LongConsumer heldUpMicros) {
    /** Decides when this peer may take a non-urgent snapshot. Snapshotter thread only; never blocks. */
    public interface Turns {
        /** Whether it is this peer's turn; polled once a snapshot is due. */
        boolean mine();

        /** Called when a snapshot was finished or abandoned, with or without a turn. */
        void over();
    }

    /** Reasons to retain log entries that snapshots already cover. Thread-safe. */
    @FunctionalInterface
    public interface LogHolds {
        /**
         * A peer that will need the entries after an index.
         *
         * @param index the last entry that the peer no longer needs
         * @param why a human-readable clause that starts with the peer's name
         */
        record Hold(long index, String why) {}

        /** The active holds. Bounded by the number of peers. */
        List<Hold> now();

        /**
         * Estimates how much longer the log is needed by peers for which it was purged too early last time.
         *
         * @return milliseconds, or -1 if there is no such peer
         */
        default long outrunNeedMillis() {
            return -1;
        }
    }
}
