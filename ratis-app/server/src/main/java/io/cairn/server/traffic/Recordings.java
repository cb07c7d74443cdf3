package io.cairn.server.traffic;

import io.cairn.common.concurrent.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The recordings of one kind, keyed by reader-chosen id. Thread-safe; needs no background thread. */
final class Recordings<R> {
    private record Running<R>(Recording<R> recording, long sinceNanos) {}

    private final Clock clock;
    private final Map<Long, Running<R>> running = new HashMap<>();
    private volatile boolean active;

    Recordings(Clock clock) {
        this.clock = clock;
    }

    boolean isActive() {
        return active;
    }

    synchronized void add(Sample sample) {
        dropAbandoned();
        running.values().forEach(one -> one.recording().add(sample));
    }

    /**
     * Returns what was recorded since the last poll with this id.
     *
     * @param last whether to end the recording
     * @throws RejectedExecutionException if too many other recordings are running
     */
    R poll(long id, boolean last, Supplier<Recording<R>> empty) {
        long now = clock.nanoTime();
        Running<R> ended = replace(id, last ? null : new Running<>(empty.get(), now));
        // Build the result outside the lock, since requests contend for it.
        return ended == null ? empty.get().result(0) : ended.recording().result(now - ended.sinceNanos());
    }

    private synchronized @Nullable Running<R> replace(long id, @Nullable Running<R> next) {
        dropAbandoned();
        Running<R> ended = running.remove(id);
        if (next != null) {
            if (running.size() >= TrafficLimits.RECORDINGS_MAX) {
                throw new RejectedExecutionException("too many recordings of traffic");
            }
            running.put(id, next);
        }
        active = !running.isEmpty();
        return ended;
    }

    private void dropAbandoned() {
        long now = clock.nanoTime();
        if (running.values().removeIf(one -> now - one.sinceNanos() > TrafficLimits.ABANDONED_AFTER.toNanos())) {
            active = !running.isEmpty();
        }
    }

    /** The data collected for one reader between two of its polls. Not thread-safe. */
    interface Recording<R> {
        void add(Sample sample);

        /**
         * Returns the collected data.
         *
         * @param nanos the duration of the recording
         */
        R result(long nanos);
    }
}
