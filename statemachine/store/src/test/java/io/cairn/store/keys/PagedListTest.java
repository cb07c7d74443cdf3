package io.cairn.store.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.engine.Rows;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;

/**
 * Tests paginated lists that are long enough to use {@link HistoricalCounts}, unlike those in {@link ModelTest}. The
 * first pages use {@link RecentCursor}, and the last use {@link HistoricalCursor}.
 */
@Tag("thorough")
class PagedListTest {
    private static final int KEYS = 20 * RangeCounter.STRIDE;

    private final long seed = Long.getLong("cairn.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @Test
    void shouldListARevisionWhileItsKeysChange(@TempDir Path directory) throws IOException {
        System.out.println("PagedListTest: -Dcairn.seed=" + seed);
        try (Fixture fixture = new Fixture(directory)) {
            for (int list = 0; list < 4; list++) {
                change(fixture, KEYS);
                list(fixture, fixture.all(), fixture.store.status().revision());
            }
        }
    }

    @Test
    void shouldReadAllRecentChangesOnlyForALargeRange(@TempDir Path directory) throws IOException {
        try (Fixture fixture = new Fixture(directory)) {
            change(fixture, KEYS);
            try (View view = fixture.store.view()) {
                KeyRows rows = ((PinnedView) view).keys();
                long at = rows.revision() - RecentCursor.CHANGES_MAX / 2;
                try (KeyState.Cursor large = rows.cursor(KeyRange.all(), at);
                        KeyState.Cursor small = rows.cursor(KeyRange.prefix(Bytes.utf8("key123")), at)) {
                    assertInstanceOf(RecentCursor.class, large);
                    assertInstanceOf(HistoricalCursor.class, small);
                }
            }
        }
    }

    /**
     * A {@link KeyRows} instance without a snapshot cannot count a range, so the count must come from the cursor that
     * found the key.
     */
    @Test
    void shouldCountAFewKeysWithTheCursorOfTheFirst(@TempDir Path directory) throws IOException {
        try (Fixture fixture = new Fixture(directory);
                ReadOptions options = new ReadOptions()) {
            fixture.apply(IntStream.range(0, 10)
                    .mapToObj(i -> Fixture.put("key" + i, "v"))
                    .toArray(Command[]::new));
            try (PinnedView view = (PinnedView) fixture.store.view()) {
                long revision = view.keys().revision();
                KeyRows rows = new KeyRows(
                        new Rows(view.database(), options, null), view.keys().caches(), revision, 0);

                assertEquals(
                        new Outcome.Range(revision, fixture.all().subList(0, 1), true, 10),
                        Query.run(rows, page(Bytes.EMPTY, 1, 0)));
            }
        }
    }

    @Test
    void shouldCountARevisionWhoseLaterChangesAreTooLargeToWindBack(@TempDir Path directory) throws IOException {
        try (Fixture fixture = new Fixture(directory)) {
            change(fixture, KEYS);
            long revision = fixture.store.status().revision();
            long count = ((Outcome.Range) fixture.range(page(Bytes.EMPTY, 1, revision))).count();
            for (int i = 0; i < 6; i++) {
                fixture.apply(Fixture.put("large" + i, "v".repeat(RecentCursor.CHANGES_BYTES_MAX / 4)));
            }
            assertEquals(count, ((Outcome.Range) fixture.range(page(Bytes.EMPTY, 1, revision))).count());
        }
    }

    private void list(Fixture fixture, List<KeyValue> all, long revision) {
        Bytes start = Bytes.EMPTY;
        int from = 0;
        while (from < all.size()) {
            int limit = 1 + random.nextInt(RangeCounter.STRIDE);
            int to = Math.min(all.size(), from + limit);
            Outcome.Range expected = new Outcome.Range(
                    fixture.store.status().revision(), all.subList(from, to), to < all.size(), all.size() - from);
            assertEquals(expected, fixture.range(page(start, limit, revision)));
            change(fixture, RecentCursor.CHANGES_MAX / 10);
            start = all.get(to - 1).key().next();
            from = to;
        }
    }

    private static Range page(Bytes start, int limit, long revision) {
        return new Range(
                new KeyRange(start, null),
                limit,
                revision,
                Range.Order.NONE,
                Range.Target.KEY,
                false,
                false,
                0,
                0,
                0,
                0);
    }

    private void change(Fixture fixture, int changes) {
        fixture.apply(Stream.generate(this::change).limit(changes).toArray(Command[]::new));
    }

    private Command change() {
        String key = "key" + random.nextInt(KEYS);
        return random.nextInt(3) == 0 ? Fixture.delete(key) : Fixture.put(key, "value" + random.nextInt());
    }
}
