package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HeapShrinkerTest {
    private static final long MIB = 1 << 20;
    private static final Map<String, String> DEFAULTS =
            Map.of("UseG1GC", "true", "MinHeapFreeRatio", "65", "MaxHeapFreeRatio", "70", "G1PeriodicGCInterval", "0");

    private final ScriptedHeap heap = new ScriptedHeap();
    private final HeapShrinker shrinker = new HeapShrinker(heap);

    private static final class ScriptedHeap implements HeapShrinker.Heap {
        final Map<String, String> flags = new HashMap<>(DEFAULTS);
        long collections;
        long committed = 300 * MIB;

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public long committedBytes() {
            return committed;
        }

        @Override
        public String flag(String name) {
            return Objects.requireNonNull(flags.get(name));
        }

        /** Validates the flags as HotSpot does. */
        @Override
        public void setFlag(String name, String value) {
            flags.put(name, value);
            assertTrue(Integer.parseInt(flag("MinHeapFreeRatio")) <= Integer.parseInt(flag("MaxHeapFreeRatio")), name);
        }
    }

    /** Returns whether the heap was being shrunk after any of these polls. */
    private boolean shrinksWithin(int polls, int collectionsPerPoll) {
        boolean shrinks = false;
        for (int i = 0; i < polls; i++) {
            heap.collections += collectionsPerPoll;
            shrinker.poll();
            shrinks |= !heap.flag("G1PeriodicGCInterval").equals("0");
        }
        return shrinks;
    }

    @Test
    void shouldShrinkOnceTheLoadHasEndedAndThenRestoreTheFlags() {
        assertFalse(shrinksWithin(100, 1));
        assertFalse(shrinksWithin(HeapShrinker.IDLE_POLLS - 1, 0));
        assertTrue(shrinksWithin(1, 0));

        shrinksWithin(HeapShrinker.SHRINKING_POLLS, 3);

        assertEquals(DEFAULTS, heap.flags);
    }

    @Test
    void shouldShrinkAgainOnlyAfterTheHeapHasGrown() {
        assertTrue(shrinksWithin(HeapShrinker.IDLE_POLLS + HeapShrinker.SHRINKING_POLLS, 0));
        assertFalse(shrinksWithin(100, 0));

        heap.committed *= 2;

        assertTrue(shrinksWithin(HeapShrinker.IDLE_POLLS, 0));
    }

    @Test
    void shouldLeaveASmallHeapAlone() {
        heap.committed = 48 * MIB;
        assertFalse(shrinksWithin(100, 0));
    }

    @Test
    void shouldLeaveOtherCollectorsAlone() {
        heap.flags.put("UseG1GC", "false");
        assertFalse(shrinksWithin(100, 0));
    }
}
