package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Combines the retention holds of continuous backups with those of snapshot transfers. A backup that reads the Raft log
 * from this peer has a hold on the entries that it has not archived yet. Thread-safe.
 */
final class ArchiveHolds implements RaftLogHolds {
    /**
     * The time without a read after which a backup's retention hold expires. A continuous backup reads twice per
     * second, so after this long it has stopped or moved to another peer.
     */
    static final Duration IDLE_MAX = Duration.ofSeconds(10);

    private record Read(long index, long nanos) {}

    private final RaftLogHolds transfers;
    private final BooleanSupplier archived;
    private final Clock clock;
    private final Map<Long, Read> bySchedule = new ConcurrentHashMap<>();

    ArchiveHolds(RaftLogHolds transfers, BooleanSupplier archived, Clock clock) {
        this.archived = archived;
        this.transfers = transfers;
        this.clock = clock;
    }

    void read(long schedule, long index) {
        bySchedule.put(schedule, new Read(index, clock.nanoTime()));
    }

    @Override
    public List<Hold> holds() {
        long now = clock.nanoTime();
        bySchedule.values().removeIf(read -> now - read.nanos() >= IDLE_MAX.toNanos());
        Stream<Hold> archives = bySchedule.values().stream()
                .map(read -> new Hold(
                        read.index(), "archive", "a continuous backup has archived only up to entry " + read.index()));
        return Stream.concat(transfers.holds().stream(), archives).toList();
    }

    @Override
    public long remainingCatchUpMillis() {
        return transfers.remainingCatchUpMillis();
    }

    @Override
    public boolean isArchived() {
        return archived.getAsBoolean();
    }
}
