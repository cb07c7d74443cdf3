package io.cairn.server.integrity;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.SnapshotControl;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckProgress;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.StatePart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * This peer's work for one part of a check: hashes the rows of a pinned state, and then verifies the bytes of the files that
 * this has not read. The last part also covers the snapshots. Thread-safe.
 */
final class LocalCheck {
    /** The size of the rows that one part of a check hashes. A restart loses at most the work on one part. */
    static final long PART_BYTES = 256 << 20;

    /**
     * How long a state may stay pinned, since pinning keeps overwritten and deleted rows on disk. A part takes seconds to
     * minutes, but until the upgrade from Cairn 1.2 is finalized, the whole store is one part.
     */
    static final Duration PIN_MAX = Duration.ofHours(6);

    /**
     * How long a state may stay pinned during a NOSPACE alarm. Pinned rows count against the quota, so they would keep
     * an operator from clearing the alarm.
     */
    static final Duration PIN_WITHOUT_SPACE_MAX = Duration.ofMinutes(1);

    /** The result of the check: the hash of the pinned state, and the corrupt snapshots that were replaced. */
    record Reading(int hash, StatePart part, List<String> replacedSnapshots) {}

    private final View pinned;
    private final long index;
    private final int runningChecksum;
    private final CheckProgress progress;
    private final long totalBytes;
    private final Store store;
    private final SnapshotControl snapshots;
    private final Clock clock;
    private final long pinnedAt;
    private final Throttle throttle;

    /** Completes when {@link #read} ends; empty if it failed. */
    private final CompletableFuture<Optional<Reading>> reading = new CompletableFuture<>();

    private volatile boolean hashed;
    private volatile String activity = "hashing its data";
    private volatile @Nullable String cancellation;

    /**
     * Creates a check of a pinned state.
     *
     * @param pinned the store's newest state; closed by {@link #read}
     */
    LocalCheck(View pinned, Store store, SnapshotControl snapshots, Clock clock) {
        this.pinned = pinned;
        this.index = pinned.lastEntry().index();
        this.runningChecksum = store.checksums().after(index).orElse(0);
        this.progress = pinned.checks().progress();
        this.totalBytes = store.tables().bytes();
        this.store = store;
        this.snapshots = snapshots;
        this.clock = clock;
        this.pinnedAt = clock.nanoTime();
        this.throttle = new Throttle(clock, this::requireWanted);
    }

    /**
     * Hashes the pinned state and verifies the files. Blocks. Call this method exactly once, even if the check is
     * cancelled.
     *
     * @throws FaultException if the store is corrupt
     * @throws CancellationException with a reason for the operator
     */
    Reading read() {
        try {
            Reading found = readAll();
            reading.complete(Optional.of(found));
            return found;
        } finally {
            reading.complete(Optional.empty());
        }
    }

    private Reading readAll() {
        StatePart part;
        try (pinned) {
            requireWanted();
            part = pinned.hashPart(progress.from(), pinned.versions().hasV20() ? PART_BYTES : Long.MAX_VALUE, throttle);
        }
        hashed = true;
        // Include the running checksum, so that equal hashes also prove that the members' running checksums agree.
        int hash = part.hash() ^ runningChecksum;

        // Verify the tables before the snapshots, which share tables with the store.
        activity = "reading its tables";
        store.tables().verifyRest(part, throttle);
        if (!part.isLast()) {
            return new Reading(hash, part, List.of());
        }
        activity = "reading its snapshots";
        try {
            return new Reading(hash, part, snapshots.verify(throttle));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private void requireWanted() {
        if (cancellation != null) {
            throw new CancellationException(cancellation);
        }
        if (!hashed) {
            Duration age = Duration.ofNanos(clock.nanoTime() - pinnedAt);
            if (age.compareTo(PIN_MAX) > 0) {
                throw new CancellationException("hashing took more than " + PIN_MAX.toHours() + " hours");
            }
            if (age.compareTo(PIN_WITHOUT_SPACE_MAX) > 0
                    && store.status().alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.NOSPACE)) {
                throw new CancellationException("the cluster is out of space");
            }
        }
    }

    /** Makes {@link #read} fail soon. Never blocks. */
    void cancel(String reason) {
        cancellation = reason;
    }

    boolean isCancelled() {
        return cancellation != null;
    }

    /** Returns whether {@link #read} has finished, successfully or not. */
    boolean isRead() {
        return reading.isDone();
    }

    /** Returns when {@link #read} has ended, or after the timeout. */
    void awaitRead(Duration timeout) {
        reading.copy()
                .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns whether {@link #read} has returned this hash. */
    boolean found(int hash) {
        return reading.getNow(Optional.empty())
                .filter(found -> found.hash() == hash)
                .isPresent();
    }

    /** Returns the index of the Raft log entry that began the check. */
    long index() {
        return index;
    }

    String activity() {
        long percent = Math.min(99, 100 * readBytes() / Math.max(1, totalBytes));
        return totalBytes <= PART_BYTES ? activity : activity + " (about " + percent + "% done)";
    }

    long readBytes() {
        return progress.checkedBytes() + throttle.bytes();
    }
}
