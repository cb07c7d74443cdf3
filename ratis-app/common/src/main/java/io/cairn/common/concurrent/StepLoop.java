package io.cairn.common.concurrent;

import java.util.function.LongSupplier;

/** Repeats a non-blocking step: when woken, when the wait that the step requested is over, or spuriously. */
public interface StepLoop {
    /** Returned by a step to end the loop. */
    long DONE = -1;

    /** @param step does the work that is due, and returns the nanoseconds to wait or {@link #DONE} */
    void start(LongSupplier step);

    /** Makes another step begin after this call. Thread-safe; never blocks. */
    void wake();
}
