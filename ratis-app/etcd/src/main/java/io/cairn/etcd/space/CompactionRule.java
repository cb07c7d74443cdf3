package io.cairn.etcd.space;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Decides when to compact, and to which revision. Single-threaded. */
sealed interface CompactionRule {
    /** Nothing to compact. */
    long NOTHING = 0;

    /** The polling interval. */
    Duration every();

    /**
     * Call once per {@link #every}.
     *
     * @param nanos monotonic time
     * @param revision the store's current revision
     * @param leads whether this peer may compact; others only track revisions, in case they become leader
     * @return the revision, or {@link #NOTHING}
     */
    long due(long nanos, long revision, boolean leads);

    /** Records that the due compaction has been applied, whoever proposed it. */
    void done(long nanos, long revision);

    /**
     * Retains one period of history. Once per period, or per hour if that is shorter, compacts to the revision of one
     * period ago. Samples the revision ten times per such interval.
     */
    final class PeriodicRule implements CompactionRule {
        private static final Duration BETWEEN_MAX = Duration.ofHours(1);
        private static final int NOTES_BETWEEN = 10;

        private final Duration period;
        private final Duration between;
        private final int notesMax;
        private final Deque<Long> notes = new ArrayDeque<>();
        private long lastDone;
        private long lastNanos;
        private boolean compactedBefore;

        /** @param nanos the current time, which starts the first period */
        PeriodicRule(Duration period, long nanos) {
            this.period = period;
            this.between = period.compareTo(BETWEEN_MAX) < 0 ? period : BETWEEN_MAX;
            this.notesMax = (int) Math.max(1, period.toNanos() / every().toNanos());
            this.lastNanos = nanos;
        }

        @Override
        public Duration every() {
            return between.dividedBy(NOTES_BETWEEN);
        }

        @Override
        public long due(long nanos, long revision, boolean leads) {
            long periodAgo = notes.isEmpty() ? NOTHING : notes.getFirst();
            boolean known = notes.size() == notesMax;
            notes.addLast(revision);
            if (notes.size() > notesMax) {
                notes.removeFirst();
            }
            Duration wait = compactedBefore ? between : period;
            boolean time = nanos - lastNanos >= wait.toNanos();
            return leads && known && time && periodAgo > lastDone ? periodAgo : NOTHING;
        }

        @Override
        public void done(long nanos, long revision) {
            lastDone = revision;
            lastNanos = nanos;
            compactedBefore = true;
        }
    }

    /** Retains a fixed number of revisions. */
    final class RevisionRule implements CompactionRule {
        private static final Duration EVERY = Duration.ofMinutes(5);

        private final long keep;
        private long lastDone;

        RevisionRule(long keep) {
            this.keep = keep;
        }

        @Override
        public Duration every() {
            return EVERY;
        }

        @Override
        public long due(long nanos, long revision, boolean leads) {
            long to = revision - keep;
            return leads && to > lastDone ? to : NOTHING;
        }

        @Override
        public void done(long nanos, long revision) {
            lastDone = revision;
        }
    }
}
