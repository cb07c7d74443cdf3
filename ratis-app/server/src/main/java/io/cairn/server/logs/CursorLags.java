package io.cairn.server.logs;

import io.cairn.common.Shard;
import io.cairn.common.concurrent.Clock;
import io.cairn.store.View;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Counts the records after each cursor, which its consumer has yet to process. For a cursor on a prefix of log names,
 * this requires a scan. As long as the cursor does not move, each scan continues where the previous one ended, so an
 * idle cursor is cheap however busy other logs are. Thread-safe.
 */
public final class CursorLags {
    /**
     * The maximum number of index rows that one call scans, over all cursors. Such a scan takes about half a second.
     */
    private static final int ROWS_MAX = 1 << 20;

    /** A job that waits for a retry delays no other, so a queue counts as stalled only once a job has failed this often. */
    private static final int JOB_FAILURES_MAX = 10;

    private final Map<LogView.Cursor, Backlog> counted = new HashMap<>();

    private final Map<CursorId, Stall> stalls = new HashMap<>();
    private final Clock clock;

    /** The position of a shard that has a record to process, and when it was first seen there. */
    private record Stall(long after, long sinceNanos) {}

    public CursorLags(Clock clock) {
        this.clock = clock;
    }

    synchronized List<CursorLag> of(View view, Predicate<CursorId> wanted) {
        List<LogView.Cursor> all = view.logs().cursors();
        counted.keySet().retainAll(Set.copyOf(all));
        stalls.keySet().retainAll(all.stream().map(LogView.Cursor::id).collect(Collectors.toSet()));
        List<LogView.Cursor> chosen =
                all.stream().filter(cursor -> wanted.test(cursor.id())).toList();
        Map<CursorId, List<CursorLag.OfShard>> shards = new LinkedHashMap<>();
        for (LogView.Cursor cursor : chosen) {
            LogReader reader = view.logs().reader(cursor.id().logs(), cursor.tag());
            LogView.Queue queue = LogResponses.queue(view, cursor.id());
            Backlog backlog = queue == null
                    ? backlog(reader, cursor, ROWS_MAX / chosen.size())
                    : backlog(reader, cursor, queue, ROWS_MAX / chosen.size());
            shards.computeIfAbsent(cursor.id().with(Shard.ALL), whole -> new ArrayList<>())
                    .add(new CursorLag.OfShard(
                            cursor,
                            backlog,
                            backlog.through() >= reader.end(),
                            queue == null || cursor.claim().failures() >= JOB_FAILURES_MAX
                                    ? stalled(view, cursor, backlog)
                                    : Duration.ZERO));
        }
        return shards.entrySet().stream()
                .map(cursor ->
                        new CursorLag(cursor.getKey(), cursor.getValue(), LogResponses.queue(view, cursor.getKey())))
                .toList();
    }

    /** A cursor without a consumer is merely behind. A hung consumer releases its shard, but first counts a failure. */
    private Duration stalled(View view, LogView.Cursor cursor, Backlog backlog) {
        CursorClaim claim = cursor.claim().among(lease -> view.lease(lease) != null);
        if (backlog.records() == 0 || (claim.holder() == 0 && claim.failures() == 0)) {
            stalls.remove(cursor.id());
            return Duration.ZERO;
        }
        long now = clock.nanoTime();
        Stall stall = stalls.merge(
                cursor.id(),
                new Stall(cursor.after(), now),
                (known, seen) -> known.after() == seen.after() ? known : seen);
        return Duration.ofNanos(now - stall.sinceNanos());
    }

    private static Backlog backlog(LogReader reader, LogView.Cursor cursor, LogView.Queue queue, int rowsMax) {
        Backlog untaken = reader.backlog(queue.taken(), rowsMax);
        long open = queue.inFlight() + queue.waiting();
        return open == 0
                ? untaken
                : new Backlog(
                        untaken.records() + open,
                        reader.backlog(cursor.after(), 1).oldestMillis(),
                        untaken.through());
    }

    private Backlog backlog(LogReader reader, LogView.Cursor cursor, int rowsMax) {
        Backlog known = cursor.id().logs().isPrefix() || !cursor.tag().isEmpty() ? counted.get(cursor) : null;
        Backlog backlog = known == null
                ? reader.backlog(cursor.after(), rowsMax)
                : known.plus(reader.backlog(known.through(), rowsMax));
        counted.put(cursor, backlog);
        return backlog;
    }
}
