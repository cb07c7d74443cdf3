package io.cairn.conformance;

import java.util.List;
import java.util.Random;

/** Reproducible randomness: everything random in a run derives from one seed. */
final class SeededRandom {
    /** System property that reruns a test with the seed it printed. */
    static final String SEED = "cairn.seed";

    private final long seed;
    private final Random random;

    SeededRandom(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
    }

    /** Prints and returns the seed from {@code -Dcairn.seed}, or a new one. */
    static long seed(String test) {
        long seed = Long.getLong(SEED, System.nanoTime());
        System.out.println(test + ": -D" + SEED + "=" + seed);
        return seed;
    }

    /** True with probability {@code times} / 1000. */
    boolean perMille(int times) {
        return random.nextInt(1000) < times;
    }

    /** From 0 (inclusive) to the bound (exclusive). */
    int below(int bound) {
        return random.nextInt(bound);
    }

    <T> T one(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    /**
     * Returns the flag that repeats this run. It goes into failure messages, because the test output may not be kept.
     */
    @Override
    public String toString() {
        return "-D" + SEED + "=" + seed;
    }
}
