package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Counts;
import io.cairn.store.model.Event;
import io.cairn.store.model.Events;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * The {@link Counts} of past revisions. Each page of a paginated read reports how many keys are left at the revision of
 * the first page. The keys at a revision never change, so nothing has to be invalidated. Thread-safe.
 */
final class HistoricalCounts {
    /**
     * The maximum number of cached revisions. The least recently used revision is dropped and must be counted again.
     */
    static final int REVISIONS_MAX = 64;

    /** The heap limit for the counts of all revisions. Actual use is lower if revisions share spans. */
    private static final long BYTES_MAX = 8 << 20;

    private static final Events.Limits RECENT =
            new Events.Limits(RecentCursor.CHANGES_MAX, RecentCursor.CHANGES_BYTES_MAX);

    private record Counted(long revision, Counts counts) {}

    /** The cached revisions, the most recently used first. */
    private final AtomicReference<List<Counted>> revisions = new AtomicReference<>(List.of());

    /**
     * Returns the number of keys in a range at a past revision.
     *
     * @param range a non-empty range
     * @param current the counts at the current revision of {@code rows}
     */
    long count(KeyRows rows, KeyRange range, long revision, Counts current) {
        Counts cached = find(Objects.requireNonNull(revisions.get()), revision);
        Counts known = cached.spans().overlapping(range).isEmpty() ? rewind(rows, range, revision, current) : cached;
        if (!known.spans().all().isEmpty()) {
            add(revision, known.equals(cached) ? Counts.NONE : known);
        }
        return new RangeCounter(part -> rows.cursor(part, revision), found -> add(revision, found)).count(range, known);
    }

    /**
     * Derives the counts at a recent revision from the current counts, by undoing the changes since that revision.
     * Returns no counts if there are too many changes, or if the range is so short that a scan is cheap.
     */
    private static Counts rewind(KeyRows rows, KeyRange range, long revision, Counts current) {
        if (rows.revision() - revision > RECENT.revisions()
                || current.spans().overlapping(range).size() <= 2
                || !(EventScan.read(rows, revision + 1, rows.revision(), RECENT) instanceof Events.Page since)
                || since.next() <= rows.revision()) {
            return Counts.NONE;
        }
        return current.after(
                keys(since, Event::deleted), keys(since, event -> event.kv().version() == 1));
    }

    private static List<Bytes> keys(Events.Page page, Predicate<Event> wanted) {
        return page.events().stream().filter(wanted).map(Event::key).sorted().toList();
    }

    private static Counts find(List<Counted> all, long revision) {
        return all.stream()
                .filter(counted -> counted.revision() == revision)
                .map(Counted::counts)
                .findFirst()
                .orElse(Counts.NONE);
    }

    /** Adds counts for a revision, and marks the revision as the most recently used. */
    private void add(long revision, Counts found) {
        revisions.updateAndGet(before -> {
            Counts counts = find(before, revision).with(found);
            List<Counted> after = new ArrayList<>(List.of(new Counted(revision, counts)));
            long bytes = counts.spans().bytes();
            for (Counted other : before) {
                if (other.revision() != revision) {
                    bytes += other.counts().spans().bytes();
                    if (after.size() < REVISIONS_MAX && bytes <= BYTES_MAX) {
                        after.add(other);
                    }
                }
            }
            return after;
        });
    }
}
