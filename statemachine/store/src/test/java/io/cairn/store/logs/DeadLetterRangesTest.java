package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.DeadLetterRanges;
import io.cairn.store.model.DeadLetterRanges.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeadLetterRangesTest {
    @Test
    void shouldStayBoundedAndNeverForgetADeadLetter() {
        Random random = new Random(1);
        DeadLetterRanges ranges = DeadLetterRanges.NONE;
        List<Range> added = new ArrayList<>();
        for (long first = 1; first < 1000; first += 1 + random.nextInt(9)) {
            added.add(new Range(first, first + random.nextInt(4), true));
            ranges = ranges.plus(added.get(added.size() - 1));
            assertTrue(ranges.ranges().size() <= 16);
            for (Range one : added) {
                assertTrue(ranges.ranges().stream()
                        .anyMatch(kept -> kept.first() <= one.first() && one.last() <= kept.last()));
            }
        }
    }

    @Test
    void shouldForgetTheRecordsThatAreProcessedAgain() {
        DeadLetterRanges ranges =
                DeadLetterRanges.NONE.plus(new Range(2, 5, true)).plus(new Range(8, 8, true));
        assertEquals(List.of(new Range(2, 4, true)), ranges.upTo(4).ranges());
    }
}
