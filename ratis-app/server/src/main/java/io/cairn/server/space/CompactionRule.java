package io.cairn.server.space;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Decides when to compact, and to which revision. Single-threaded. */
sealed interface CompactionRule {
    /** The result of {@link #due} if no compaction is due. */
    long NOTHING = 0;

    /** Returns the polling interval. */
    Duration pollInterval();

    /**
     * Returns the revision to compact to, if a compaction is due. Call this method once per {@link #pollInterval}.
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
     * period ago. Samples the revision ten times between two compactions. For example, with a period of 24 hours, the
     * rule samples every 6 minutes, and compacts every hour to the revision of 24 hours ago.
     */
    final class PeriodicRule implements CompactionRule {
        private static final Duration INTERVAL_MAX = Duration.ofHours(1);
        private static final int SAMPLES_PER_INTERVAL = 10;

        private final Duration period;
        private final Duration interval;
        private final int samplesMax;
        private final Deque<Long> samples = new ArrayDeque<>();
        private long lastDone;
        private long lastNanos;
        private boolean compactedBefore;

        /**
         * Creates the rule.
         *
         * @param nanos the current time, which starts the first period
         */
        PeriodicRule(Duration period, long nanos) {
            this.period = period;
            this.interval = period.compareTo(INTERVAL_MAX) < 0 ? period : INTERVAL_MAX;
            this.samplesMax =
                    (int) Math.max(1, period.toNanos() / pollInterval().toNanos());
            this.lastNanos = nanos;
        }

        @Override
        public Duration pollInterval() {
            return interval.dividedBy(SAMPLES_PER_INTERVAL);
        }

        @Override
        public long due(long nanos, long revision, boolean leads) {
            long periodAgo = samples.isEmpty() ? NOTHING : samples.getFirst();
            boolean known = samples.size() == samplesMax;
            samples.addLast(revision);
            if (samples.size() > samplesMax) {
                samples.removeFirst();
            }
            Duration wait = compactedBefore ? interval : period;
            boolean elapsed = nanos - lastNanos >= wait.toNanos();
            return leads && known && elapsed && periodAgo > lastDone ? periodAgo : NOTHING;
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
        private static final Duration POLL_INTERVAL = Duration.ofMinutes(5);

        private final long keep;
        private long lastDone;

        RevisionRule(long keep) {
            this.keep = keep;
        }

        @Override
        public Duration pollInterval() {
            return POLL_INTERVAL;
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
