package io.cairn.tools.migrate;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.KeyRange;
import io.cairn.client.Watch;
import io.cairn.client.WatchOptions;
import io.cairn.client.Watches.WatchEvent;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The old cluster's changes, revision by revision. Reads ahead up to a limit, then stops watching until the buffer is
 * drained. Not thread-safe.
 */
final class SourceChanges implements AutoCloseable {
    /**
     * The maximum size of the changes that are read ahead, which is about a second of a busy cluster's writes. It may
     * be exceeded by one revision.
     */
    private static final long AHEAD_BYTES_MAX = 64L << 20;

    private final MigrationEndpoints clusters;
    private long next;
    private ReadAhead ahead;
    /** The revision at which the watch was last restarted after a gap or failure. */
    private long restartedAt;

    /** @param from first revision */
    SourceChanges(MigrationEndpoints clusters, long from) {
        this.clusters = clusters;
        this.next = from;
        this.ahead = new ReadAhead(from);
    }

    /**
     * Returns the next change, or empty on timeout.
     *
     * @throws CairnException if the old cluster canceled the watch; of kind COMPACTED if the next revision is compacted
     */
    Optional<Change> next(Duration timeout) throws InterruptedException {
        if (ahead.full && ahead.changes.isEmpty()) {
            restartWatch();
        }
        Change change = ahead.changes.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (change == null) {
            restartIfFailed();
            return Optional.empty();
        }
        // Some etcd releases occasionally skip an event when replaying history.
        if (change.revision() != next && restartedAt != next) {
            restartedAt = next;
            restartWatch();
            return Optional.empty();
        }
        next = change.revision() + 1;
        return Optional.of(change);
    }

    private void restartWatch() {
        ahead.close();
        ahead = new ReadAhead(next);
    }

    /**
     * Restarts the watch if it has failed. A watch ends if its token becomes invalid, for example when the issuing
     * member stops. Calls other than a watch log in again automatically, so this method reads the revision before it
     * restarts the watch.
     */
    private void restartIfFailed() throws InterruptedException {
        CairnException why = ahead.failure;
        if (why == null) {
            return;
        }
        if (why.kind() == Kind.COMPACTED || restartedAt == next) {
            throw why;
        }
        restartedAt = next;
        clusters.sourceRevision();
        restartWatch();
    }

    /** Returns the newest revision reported by the old cluster. */
    long known() {
        return ahead.known;
    }

    @Override
    public void close() {
        ahead.close();
    }

    /** One watch and its buffered changes. */
    private final class ReadAhead implements WatchListener {
        private final BlockingQueue<Change> changes = new LinkedBlockingQueue<>();
        private long bytes;
        private volatile boolean full;
        private volatile long known;
        private volatile @Nullable CairnException failure;
        private volatile @Nullable Watch watch;

        ReadAhead(long from) {
            watch = clusters.source().watches().start(KeyRange.all(), new WatchOptions(from, false), this);
        }

        /** Runs on a network thread, so it must not block on a full buffer. */
        @Override
        public void events(WatchEvents batch) {
            known = batch.header().revision();
            if (full) {
                close();
                return;
            }
            List<Change> more = Change.of(batch.events());
            bytes += batch.events().stream().mapToLong(ReadAhead::bytes).sum();
            // Set the flag before adding the changes, so that a consumer that drains the queue knows that no more will
            // arrive.
            full = bytes >= AHEAD_BYTES_MAX;
            changes.addAll(more);
        }

        private static long bytes(WatchEvent event) {
            return (long) event.kv().key().length() + event.kv().value().length();
        }

        @Override
        public void ended(CairnException why) {
            failure = why;
        }

        void close() {
            Watch running = watch;
            if (running != null) {
                running.close();
            }
        }
    }
}
