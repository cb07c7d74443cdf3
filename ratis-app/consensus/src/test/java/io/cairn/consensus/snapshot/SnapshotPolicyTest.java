package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.RatisLog;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotPolicyTest {
    private static final long LOG_MAX = 100 * RatisLog.SEGMENT_BYTES;
    private final SnapshotPolicy policy =
            new SnapshotPolicy(LOG_MAX, RatisLog.SEGMENT_BYTES, Long.MAX_VALUE, 1000, 50, Duration.ofSeconds(10));

    @ParameterizedTest
    @CsvSource({
        "0, 0, 9, false",
        "999, 49, 9, false",
        "1000, 1, 0, true",
        "0, 50, 0, true",
        "0, 1, 10, true",
        "0, 0, 100, false", // nothing changed
        "1000, 0, 0, false"
    })
    void shouldBeDueByBytesEntriesOrAge(long bytes, long entries, long seconds, boolean due) {
        assertEquals(due, policy.isDue(bytes, entries, Duration.ofSeconds(seconds)));
    }

    @Test
    void shouldBeDueBeforeTheLogHasMoreEntriesThanTheHeapAllows() {
        SnapshotPolicy small =
                new SnapshotPolicy(LOG_MAX, RatisLog.SEGMENT_BYTES, 40, 1000, 50, Duration.ofSeconds(10));
        assertFalse(small.isDue(0, 19, Duration.ZERO));
        assertTrue(small.isDue(0, 20, Duration.ZERO));
    }

    @Test
    void shouldBeUrgentAtThreeQuarters() {
        long urgent = LOG_MAX / 4 * 3;
        assertEquals(false, policy.isUrgent(urgent - 1));
        assertEquals(true, policy.isUrgent(urgent));
    }

    @Test
    void shouldBeFullTwoSegmentsBeforeTheLimit() {
        long full = LOG_MAX - 2 * RatisLog.SEGMENT_BYTES;
        assertEquals(false, policy.isFull(full - 1));
        assertEquals(true, policy.isFull(full));
    }
}
