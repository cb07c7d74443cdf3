package io.cairn.common.concurrent;

import java.util.function.LongSupplier;

/**
 * Runs a non-blocking step repeatedly. The step runs after {@link #wake}, when the wait that it requested has elapsed,
 * and possibly spuriously.
 */
public interface StepLoop {
    /** Returned by a step to end the loop. */
    long DONE = -1;

    /** @param step does the work that is due, and returns the nanoseconds to wait or {@link #DONE} */
    void start(LongSupplier step);

    /** Ensures that another step starts after this call. Thread-safe, and never blocks. */
    void wake();
}
