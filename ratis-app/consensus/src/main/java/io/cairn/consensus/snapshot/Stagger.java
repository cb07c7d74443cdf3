package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays a due snapshot by this peer's rank. All peers count the same entries, so they would otherwise take their
 * snapshots at the same time. The followers go first, in the order of their ids, and the leader last. Not thread-safe.
 */
final class Stagger implements SnapshotSchedule.Turns {
    /** The delay for each voter that goes before this peer. It is about the time that a snapshot takes under load. */
    static final Duration STEP = Duration.ofMillis(300);

    private final long ownId;
    private final Supplier<Configuration> members;
    private final LongSupplier leader;
    private final Clock clock;

    /** The time at which the snapshot became due, or null if none is due. */
    private @Nullable Long dueSinceNanos;

    /** @param leader supplies the id of the leader, or 0 if it is unknown */
    Stagger(long ownId, Supplier<Configuration> members, LongSupplier leader, Clock clock) {
        this.ownId = ownId;
        this.members = members;
        this.leader = leader;
        this.clock = clock;
    }

    @Override
    public boolean tryAcquire() {
        long now = clock.nanoTime();
        if (dueSinceNanos == null) {
            dueSinceNanos = now;
        }
        return now - dueSinceNanos >= rank() * STEP.toNanos();
    }

    /** Returns the number of voters that go before this peer. */
    private long rank() {
        long leaderId = leader.getAsLong();
        return members.get().voterIds().stream()
                .filter(voter -> voter != leaderId && (ownId == leaderId || voter < ownId))
                .count();
    }

    @Override
    public void release() {
        dueSinceNanos = null;
    }
}
