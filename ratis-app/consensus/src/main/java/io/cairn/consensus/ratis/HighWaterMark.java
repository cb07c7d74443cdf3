package io.cairn.consensus.ratis;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The highest value a source has returned, for values that stay valid once observed. Thread-safe. */
final class HighWaterMark {
    private final LongSupplier source;
    private final AtomicLong highest = new AtomicLong();

    /** @param source the supplier of values, which is queried on every read */
    HighWaterMark(LongSupplier source) {
        this.source = source;
    }

    /** Returns the highest value so far. It is never negative, and never lower than the result of an earlier call. */
    long value() {
        return highest.accumulateAndGet(source.getAsLong(), Math::max);
    }
}
