package io.cairn.server.logs;

import io.cairn.common.Shard;
import io.cairn.common.concurrent.Clock;
import io.cairn.store.View;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records after each cursor, which its consumer has yet to process. For a cursor on a prefix of log names,
 * this requires a scan. Each scan continues where the previous one ended, so a cursor is cheap however far behind it is,
 * and however busy other logs are. Thread-safe.
 */
public final class CursorLags {
    /**
     * The maximum number of index rows that one call scans, over all cursors. Such a scan takes about half a second.
     */
    private static final int ROWS_MAX = 1 << 20;

    private final Map<Counted, BacklogCount> counted = new HashMap<>();

    private final Map<CursorId, Stall> stalls = new HashMap<>();
    private final Map<CursorId, Stall> unattended = new HashMap<>();
    private final Clock clock;

    /** The progress of a cursor that has work to do, and when it was first seen there. */
    private record Stall(List<Long> progress, long sinceNanos) {}

    /** What a count depends on. Records after a cursor disappear only if it misses them, or if they lose its tag. */
    private record Counted(
            CursorId id, long epoch, @Nullable LogGap gap, long redactions) {
        static Counted of(View view, LogView.Cursor cursor) {
            return new Counted(
                    cursor.id(),
                    cursor.epoch(),
                    cursor.gap(),
                    cursor.tag().isEmpty() ? 0 : view.logs().redactions());
        }
    }

    public CursorLags(Clock clock) {
        this.clock = clock;
    }

    synchronized List<CursorLag> of(View view, Predicate<CursorId> wanted) {
        List<LogView.Cursor> all = view.logs().cursors();
        counted.keySet()
                .retainAll(all.stream().map(cursor -> Counted.of(view, cursor)).collect(Collectors.toSet()));
        Set<CursorId> ids = all.stream().map(LogView.Cursor::id).collect(Collectors.toSet());
        stalls.keySet().retainAll(ids);
        unattended.keySet().retainAll(ids);
        List<LogView.Cursor> chosen =
                all.stream().filter(cursor -> wanted.test(cursor.id())).toList();
        return chosen.stream()
                .collect(Collectors.groupingBy(
                        cursor -> cursor.id().with(Shard.ALL), LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(cursor -> of(view, cursor.getKey(), cursor.getValue(), ROWS_MAX / chosen.size()))
                .toList();
    }

    private CursorLag of(View view, CursorId id, List<LogView.Cursor> shards, int rowsMax) {
        LogView.Queue queue =
                view.logs().queue(id, view.timeMillis(), clock.currentTimeMillis(), lease -> view.lease(lease) != null);
        if (queue == null) {
            return new CursorLag(
                    id,
                    shards.stream().map(shard -> ofShard(view, shard, rowsMax)).toList(),
                    null,
                    Duration.ZERO);
        }
        LogView.Cursor cursor = shards.getFirst();
        LogReader reader = view.logs().reader(id.logs(), cursor.tag());
        Backlog backlog = backlog(view, reader, cursor, queue, rowsMax);
        boolean isBlocked =
                !CursorHealth.jobObstacle(queue, cursor.claim().failures()).isEmpty();
        boolean hasWork = queue.hasReturned() || backlog.records() > queue.inFlight() + queue.waiting();
        return new CursorLag(
                id,
                List.of(new CursorLag.OfShard(
                        cursor,
                        backlog,
                        backlog.through() >= reader.end(),
                        stalled(stalls, id, isBlocked, List.of(cursor.after())))),
                queue,
                stalled(
                        unattended,
                        id,
                        hasWork && queue.inFlight() == queue.lost(),
                        List.of(queue.taken(), queue.nextDue())));
    }

    /** A cursor without a consumer is merely behind. A hung consumer releases its shard, but first counts a failure. */
    private CursorLag.OfShard ofShard(View view, LogView.Cursor cursor, int rowsMax) {
        LogReader reader = view.logs().reader(cursor.id().logs(), cursor.tag());
        Backlog backlog = count(view, reader, cursor, cursor.after(), rowsMax);
        CursorClaim claim = cursor.claim().among(lease -> view.lease(lease) != null);
        boolean isWorking = backlog.records() > 0 && (claim.holder() != 0 || claim.failures() > 0);
        return new CursorLag.OfShard(
                cursor,
                backlog,
                backlog.through() >= reader.end(),
                stalled(stalls, cursor.id(), isWorking, List.of(cursor.after())));
    }

    /** Returns for how long a condition has held without progress. */
    private Duration stalled(Map<CursorId, Stall> known, CursorId id, boolean holds, List<Long> progress) {
        if (!holds) {
            known.remove(id);
            return Duration.ZERO;
        }
        long now = clock.nanoTime();
        Stall stall = known.merge(
                id, new Stall(progress, now), (old, seen) -> old.progress().equals(progress) ? old : seen);
        return Duration.ofNanos(now - stall.sinceNanos());
    }

    private Backlog backlog(View view, LogReader reader, LogView.Cursor cursor, LogView.Queue queue, int rowsMax) {
        Backlog untaken = count(view, reader, cursor, queue.taken(), rowsMax);
        long open = queue.inFlight() + queue.waiting();
        return open == 0
                ? untaken
                : new Backlog(
                        untaken.records() + open,
                        reader.backlog(cursor.after(), 1).oldestMillis(),
                        untaken.through());
    }

    private Backlog count(View view, LogReader reader, LogView.Cursor cursor, long after, int rowsMax) {
        return cursor.id().logs().isPrefix() || !cursor.tag().isEmpty()
                ? counted.computeIfAbsent(Counted.of(view, cursor), _ -> new BacklogCount())
                        .after(reader, after, rowsMax)
                : reader.backlog(after, rowsMax);
    }
}
