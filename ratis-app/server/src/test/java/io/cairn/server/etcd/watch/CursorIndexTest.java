package io.cairn.server.etcd.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.server.etcd.watch.WatchCursors.CursorIndex;
import io.cairn.statemachine.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CursorIndexTest {
    private final CursorIndex index = new CursorIndex();
    private long number;

    private WatchCursor cursor(KeyRange range) {
        WatchSpec spec = new WatchSpec(0, range, 0, true, true, false, false, false);
        WatchStream stream = new WatchStream(WatchDispatcherTest.NO_PUMP, 1, null, new RecordingWatchListener());
        return new WatchCursor(stream, number, spec, number++, 1);
    }

    private Set<WatchCursor> forEachContaining(Bytes key) {
        List<WatchCursor> found = new ArrayList<>();
        index.forEachContaining(key, found::add);
        Set<WatchCursor> once = new HashSet<>(found);
        assertEquals(once.size(), found.size(), "each once");
        return once;
    }

    @Test
    void shouldMatchALinearSearch() {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("CursorIndexTest: -Dcairn.seed=" + seed);
        Random random = new Random(seed);
        List<WatchCursor> all = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            if (all.isEmpty() || random.nextInt(5) < 3) {
                all.add(cursor(range(random)));
                index.add(all.get(all.size() - 1));
            } else {
                index.remove(all.remove(random.nextInt(all.size())));
            }
            Bytes key = key(random);
            Set<WatchCursor> expected = new HashSet<>(all);
            expected.removeIf(c -> !c.spec().range().contains(key));
            assertEquals(expected, forEachContaining(key), "seed " + seed + ", step " + step);
        }
        all.forEach(index::remove);
        assertEquals(Set.of(), forEachContaining(key(random)));
    }

    private static KeyRange range(Random random) {
        if (random.nextInt(3) == 0) {
            return KeyRange.single(key(random));
        }
        return new KeyRange(key(random), random.nextInt(6) == 0 ? null : key(random));
    }

    private static Bytes key(Random random) {
        byte[] key = new byte[1 + random.nextInt(2)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) random.nextInt(8);
        }
        return Bytes.unsafeWrap(key);
    }

    /** Neither an unlucky watch order nor nested ranges may slow down event delivery. */
    @Test
    void shouldStayQuickWithManyNestedRanges() {
        int count = 20_000;
        List<WatchCursor> cursors = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Bytes start = Bytes.utf8(String.format("a%06d", i));
            Bytes end = Bytes.utf8(String.format("b%06d", 2 * count - i));
            cursors.add(cursor(new KeyRange(start, end)));
        }
        long begin = System.nanoTime();
        cursors.forEach(index::add);
        for (int i = 0; i < count; i++) {
            assertEquals(1, forEachContaining(Bytes.utf8("a000000x")).size());
        }
        cursors.forEach(index::remove);
        Duration took = Duration.ofNanos(System.nanoTime() - begin);
        assertTrue(took.toSeconds() < 60, () -> "took " + took);
    }
}
