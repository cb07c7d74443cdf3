package io.cairn.server.logs;

import io.cairn.store.logs.LogReader;
import io.cairn.store.model.InternalLimit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Counts the records after a position that moves forward. It remembers the counts of consecutive segments, so a call reads only
 * the segment with the position, and the records that are new. Not thread-safe.
 */
final class BacklogCount {
    private static final InternalLimit SEGMENT_ROWS = new InternalLimit("lag segment rows", 4096, 1);
    private static final InternalLimit SEGMENTS_MAX = new InternalLimit("lag segments", 1024, 2);

    private final Deque<LogReader.Backlog> segments = new ArrayDeque<>();
    private long start;

    /** @param rowsMax about how many rows to examine, after which the result is incomplete */
    LogReader.Backlog after(LogReader reader, long position, int rowsMax) {
        moveTo(reader, position, rowsMax);
        long through = segments.isEmpty() ? position : segments.getLast().through();
        for (long rows = 0; through < reader.end() && rows < rowsMax; rows += SEGMENT_ROWS.get()) {
            LogReader.Backlog next = reader.backlog(through, Math.min(rowsMax, SEGMENT_ROWS.get()));
            segments.addLast(next);
            through = next.through();
        }
        if (segments.size() > SEGMENTS_MAX.get()) {
            mergePairs();
        }
        return segments.stream().reduce(new LogReader.Backlog(0, 0, position), LogReader.Backlog::plus);
    }

    private void moveTo(LogReader reader, long position, int rowsMax) {
        // Concurrent calls can arrive with views that are older than the last.
        if (position < start || (!segments.isEmpty() && segments.getLast().through() > reader.end())) {
            segments.clear();
        }
        segments.removeIf(segment -> segment.through() <= position);
        if (position > start && !segments.isEmpty()) {
            long through = segments.removeFirst().through();
            LogReader.Backlog rest = reader.backlog(position, through, rowsMax);
            if (rest.through() < through) {
                segments.clear();
            }
            segments.addFirst(rest);
        }
        start = position;
    }

    private void mergePairs() {
        List<LogReader.Backlog> all = List.copyOf(segments);
        segments.clear();
        for (int i = 0; i < all.size(); i += 2) {
            segments.addLast(i + 1 < all.size() ? all.get(i).plus(all.get(i + 1)) : all.get(i));
        }
    }
}
