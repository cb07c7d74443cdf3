package io.cairn.chaos.fault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TornPagesTest {
    private static final int PAGE = 512;

    /** The synced data ends, and the unsynced write begins, in the middle of the third page. */
    private static final int SYNCED = 2 * PAGE + 100;

    private static final int WRITTEN = 7 * PAGE + 1;

    private final TornPages fault = new TornPages(PAGE);

    @Test
    void shouldLoseAnyUnsyncedPageButNoSyncedByte() {
        Set<Integer> everLost = new HashSet<>();
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            byte[] stored = segment(SYNCED);
            List<Integer> lost = fault.storeAllButSome(segment(WRITTEN), stored, random);

            assertFalse(lost.isEmpty());
            byte[] expected = segment(WRITTEN);
            lost.forEach(page -> Arrays.fill(expected, Math.max(page, SYNCED), page + PAGE, (byte) 0));
            assertArrayEquals(expected, stored);
            everLost.addAll(lost);
        }
        assertEquals(Set.of(2 * PAGE, 3 * PAGE, 4 * PAGE, 5 * PAGE, 6 * PAGE, 7 * PAGE), everLost);
    }

    @Test
    void shouldChangeNothingIfAllWasSynced() {
        byte[] stored = segment(WRITTEN);

        assertEquals(List.of(), fault.storeAllButSome(segment(WRITTEN), stored, new Random(1)));
        assertArrayEquals(segment(WRITTEN), stored);
    }

    private static byte[] segment(int used) {
        byte[] segment = new byte[10 * PAGE];
        Arrays.fill(segment, 0, used, (byte) 1);
        return segment;
    }
}
