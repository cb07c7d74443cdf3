package io.cairn.server.logs;

import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far one cursor is behind, over all its shards.
 *
 * @param queue null unless the cursor is one
 * @param unattended for how long the queue has had jobs that no worker takes
 */
record CursorLag(CursorId id, List<OfShard> shards, LogView.@Nullable Queue queue, Duration unattended) {
    /**
     * @param isComplete false if counting stopped before the last record
     * @param stalled for how long a consumer has not got past the next record
     */
    record OfShard(LogView.Cursor cursor, Backlog backlog, boolean isComplete, Duration stalled) {
        private boolean isBehind() {
            return backlog.records() > 0 || !isComplete;
        }
    }

    /** Returns a position up to which no shard has a record left. An idle shard keeps an old position, which does not count. */
    long after() {
        return shards.stream()
                .filter(OfShard::isBehind)
                .mapToLong(shard -> shard.cursor().after())
                .min()
                .orElse(each(shard -> shard.cursor().after()).max().orElseThrow());
    }

    long records() {
        return each(shard -> shard.backlog().records()).sum();
    }

    /** Returns the time of the oldest record that is left, or 0 if there is none. */
    long oldestMillis() {
        return each(shard -> shard.backlog().oldestMillis())
                .filter(millis -> millis > 0)
                .min()
                .orElse(0);
    }

    long deadLetters() {
        return each(shard -> shard.cursor().claim().deadLetters()).sum();
    }

    long failures() {
        return each(shard -> shard.cursor().claim().failures()).max().orElseThrow();
    }

    Duration stalled() {
        return Duration.ofNanos(each(shard -> shard.stalled().toNanos()).max().orElseThrow());
    }

    boolean isComplete() {
        return shards.stream().allMatch(OfShard::isComplete);
    }

    boolean holdsRetention() {
        return shards.stream().anyMatch(shard -> shard.cursor().holdsRetention());
    }

    Optional<LogGap> gap() {
        return shards.stream()
                .flatMap(shard -> Stream.ofNullable(shard.cursor().gap()))
                .findFirst();
    }

    private LongStream each(ToLongFunction<OfShard> value) {
        return shards.stream().mapToLong(value);
    }
}
