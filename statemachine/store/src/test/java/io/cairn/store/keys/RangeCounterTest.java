package io.cairn.store.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Counts;
import io.cairn.store.engine.Spans;
import io.cairn.store.model.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class RangeCounterTest {
    private static final int KEYS = 20_000;
    private static final int PAGE = 500;

    private final Keys state = new Keys();
    private Counts known = Counts.NONE;

    @Test
    void shouldVisitEachKeyOfAListOnlyAboutOnce() {
        fill();
        list(PAGE);
        assertTrue(state.visited < KEYS * 3 / 2, state.visited + " keys visited");
    }

    /** A client that balances its requests across three peers requests every third page from each. */
    @Test
    void shouldNotNeedToSeeEveryPage() {
        fill();
        list(3 * PAGE);
        assertTrue(state.visited < KEYS * 3 / 2, state.visited + " keys visited");
    }

    @Test
    void shouldJoinTheSpansOfLongKeysWithoutLosingTheirCounts() {
        for (int i = 0; i < KEYS; i++) {
            state.keys.add(Bytes.utf8(key(i).text() + (i % RangeCounter.STRIDE == 0 ? "x".repeat(8000) : "")));
        }
        assertEquals(KEYS, count(KeyRange.all()));
        assertTrue(known.spans().bytes() <= Spans.BYTES_MAX);
        state.visited = 0;
        assertEquals(KEYS, count(KeyRange.all()));
        assertEquals(0, state.visited);
    }

    @Test
    void shouldNotJoinSpansAcrossKeysThatWereNotCounted() {
        fill();
        for (int first = 0; first < KEYS; first += 2 * RangeCounter.STRIDE) {
            count(new KeyRange(
                    Bytes.utf8(key(first).text() + "x".repeat(20_000)), key(first + RangeCounter.STRIDE + 1)));
        }
        assertEquals(KEYS, count(KeyRange.all()));
    }

    @Test
    void shouldDivideASpanThatHasGrown() {
        for (int i = 0; i < RangeCounter.STRIDE; i++) {
            state.keys.add(key(i));
        }
        count(KeyRange.all());
        fill();
        known = known.after(List.copyOf(state.keys.tailSet(key(RangeCounter.STRIDE))), List.of());
        list(PAGE);
        assertTrue(state.visited < 3 * KEYS, state.visited + " keys visited");
    }

    @Test
    void shouldNotRememberSmallRanges() {
        fill();
        assertEquals(10, count(new KeyRange(key(0), key(10))));
        assertEquals(Counts.NONE, known);
    }

    @Test
    void shouldCountTheFewKeysBeforeARangeInsteadOfTheRestOfTheirSpan() {
        fill();
        count(KeyRange.all());
        state.visited = 0;

        assertEquals(KEYS - 16, count(new KeyRange(key(16), null)));

        assertTrue(state.visited < RangeCounter.STRIDE / 8, state.visited + " keys visited");
    }

    private void fill() {
        for (int i = 0; i < KEYS; i++) {
            state.keys.add(key(i));
        }
    }

    private void list(int step) {
        for (int first = 0; first < KEYS; first += step) {
            assertEquals(KEYS - first, count(new KeyRange(key(first), null)));
        }
    }

    private long count(KeyRange range) {
        return new RangeCounter(state, found -> known = known.with(found)).count(range, known);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("%05d".formatted(number));
    }

    /** A set of keys without values. Counts how many keys its cursors visit. */
    private static final class Keys implements Function<KeyRange, KeyState.Cursor> {
        final NavigableSet<Bytes> keys = new TreeSet<>();
        long visited;

        @Override
        public KeyState.Cursor apply(KeyRange range) {
            Iterator<Bytes> following = keys.tailSet(range.start()).iterator();
            return new KeyState.Cursor() {
                private Bytes key = Bytes.EMPTY;

                @Override
                public boolean next() {
                    if (!following.hasNext()) {
                        return false;
                    }
                    visited++;
                    key = following.next();
                    return range.contains(key);
                }

                @Override
                public Bytes key() {
                    return key;
                }

                @Override
                public KeyValue keyValue() {
                    throw new UnsupportedOperationException();
                }

                @Override
                public void close() {}
            };
        }
    }
}
