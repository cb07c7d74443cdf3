package io.cairn.log.snapshot;

import io.cairn.statemachine.Position;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the snapshot up to which the log is purged. While space allows, it picks an older one, so that a follower
 * that was briefly down can catch up from the log. Not thread-safe.
 */
final class Retention {
    /** @param appliedBytes of all batches before the claim, counted from the start of the process */
    private record Mark(Position lastIncluded, long appliedBytes) {}

    private final SnapshotPolicy policy;
    private final Deque<Mark> newestFirst = new ArrayDeque<>();

    Retention(SnapshotPolicy policy) {
        this.policy = policy;
    }

    void finished(Position lastIncluded, long appliedBytes) {
        newestFirst.addFirst(new Mark(lastIncluded, appliedBytes));
    }

    /**
     * The new purge position, or null if unchanged.
     *
     * @param heldFrom retain the log after this index while space allows; {@link Long#MAX_VALUE} for no hold
     */
    @Nullable
    Position mayPurge(long appliedIndex, long appliedBytes, long logBytes, long heldFrom) {
        for (Mark mark : newestFirst) {
            boolean old = appliedBytes - mark.appliedBytes() >= policy.retainBytes()
                    || appliedIndex - mark.lastIncluded().index() >= policy.retainEntries();
            if ((policy.isUrgent(logBytes) || old) && mayName(mark, logBytes, heldFrom)) {
                return mark.lastIncluded();
            }
        }
        return null;
    }

    /** The newest snapshot that the holds allow purging up to, for an explicit purge request. */
    @Nullable
    Position newest(long logBytes, long heldFrom) {
        for (Mark mark : newestFirst) {
            if (mayName(mark, logBytes, heldFrom)) {
                return mark.lastIncluded();
            }
        }
        return null;
    }

    private boolean mayName(Mark mark, long logBytes, long heldFrom) {
        return mark.lastIncluded().index() <= heldFrom || policy.overridesHolds(logBytes);
    }

    /** Forgets this snapshot and the older ones. Until then it is named again, so that a failed purge is retried. */
    void purged(Position lastIncluded) {
        newestFirst.removeIf(mark -> mark.lastIncluded().index() <= lastIncluded.index());
    }
}
