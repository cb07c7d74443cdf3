package io.cairn.consensus;

import java.util.List;

/**
 * A histogram of how long committed entries waited until they were applied. Each such wait is called an apply gap.
 *
 * @param counts non-cumulative counts for each of {@link #BOUNDS_MICROS}, followed by an overflow bucket
 * @param longestMicros the exact maximum, not a bucket bound
 */
public record ApplyGaps(List<Long> counts, long longestMicros) {
    /** The upper bounds of the buckets. They are dense around 10 ms, the target maximum for gaps during a snapshot. */
    public static final List<Long> BOUNDS_MICROS =
            List.of(100L, 250L, 500L, 1_000L, 2_500L, 5_000L, 10_000L, 25_000L, 50_000L, 100_000L, 1_000_000L);

    /** Returns the index of the bucket that counts a gap of this length. */
    public static int bucket(long micros) {
        int at = 0;
        while (at < BOUNDS_MICROS.size() && micros > BOUNDS_MICROS.get(at)) {
            at++;
        }
        return at;
    }
}
