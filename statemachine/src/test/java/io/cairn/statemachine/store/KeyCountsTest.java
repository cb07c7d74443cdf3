package io.cairn.statemachine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.KeyValue;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class KeyCountsTest {
    private static final int KEYS = 20_000;
    private static final int PAGE = 500;
    private static final long REVISION = 7;

    private final KeyCounts counts = new KeyCounts();
    private final Keys state = new Keys();

    @Test
    void shouldVisitEachKeyOfAListOnlyAboutOnce() {
        list("", PAGE);
        assertTrue(state.visited < 2 * KEYS, state.visited + " keys visited");
    }

    /** Clients that balance their requests ask each peer for every third page. */
    @Test
    void shouldNotNeedToSeeEveryPage() {
        list("", 3 * PAGE);
        assertTrue(state.visited < 2 * KEYS, state.visited + " keys visited");
    }

    @Test
    void shouldCountAgainWhereTheMarksOfLongKeysEnd() {
        list("x".repeat(KeyCounts.LIST_BYTES_MAX / 40), PAGE);
        assertTrue(state.visited > KEYS * 3 / 2 && state.visited < 2 * KEYS, state.visited + " keys visited");
    }

    @Test
    void shouldNotCountEveryPageUpToTheMarksOfALaterOne() {
        fill("");
        counts.count(state, new KeyRange(key(KEYS - 1000), null), REVISION);
        list("", PAGE);
        assertTrue(state.visited < 2 * KEYS, state.visited + " keys visited");
    }

    @Test
    void shouldKeepListsThatTakeTurnsWhileOtherCountsComeAndGo() {
        fill("");
        int lists = KeyCounts.LISTS_MAX / 2;
        long other = 1_000_000;
        for (int first = 0; first < KEYS; first += PAGE) {
            for (long list = 0; list < lists; list++) {
                assertEquals(KEYS - first, counts.count(state, new KeyRange(key(first), null), list * list));
            }
            for (int i = 0; i < lists / 2; i++) {
                counts.count(state, new KeyRange(key(0), key(PAGE)), other++);
            }
        }
        assertTrue(state.visited < 2L * KEYS * lists, state.visited + " keys visited");
    }

    private void fill(String suffix) {
        for (int i = 0; i < KEYS; i++) {
            state.keys.add(Bytes.utf8(key(i).text() + suffix));
        }
    }

    private void list(String suffix, int step) {
        fill(suffix);
        for (int first = 0; first < KEYS; first += step) {
            assertEquals(KEYS - first, counts.count(state, new KeyRange(key(first), null), REVISION));
        }
    }

    @Test
    void shouldNotMistakeAnotherRevisionOrEndForTheCachedOne() {
        for (int i = 0; i < 1000; i++) {
            state.keys.add(key(i));
        }
        for (int i = 0; i < 200; i++) {
            assertEquals(1000 - i, counts.count(state, new KeyRange(key(0), key(1000 - i)), REVISION));
        }
        for (int i = 1; i < 200; i++) {
            state.keys.pollLast();
            assertEquals(1000 - i, counts.count(state, KeyRange.all(), REVISION + i));
        }
    }

    private static Bytes key(int number) {
        return Bytes.utf8("%05d".formatted(number));
    }

    /** Has only keys, and counts how many its cursors visit. */
    private static final class Keys implements Function<KeyRange, State.Cursor> {
        final NavigableSet<Bytes> keys = new TreeSet<>();
        long visited;

        @Override
        public State.Cursor apply(KeyRange range) {
            Iterator<Bytes> following = keys.tailSet(range.start()).iterator();
            return new State.Cursor() {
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
