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

    /** A loop with a daemon thread of its own. */
    static StepLoop onThread(String name) {
        Wakeup wakeup = new Wakeup();
        return new StepLoop() {
            @Override
            public void start(LongSupplier step) {
                DaemonThreads.of(name, () -> run(step)).start();
            }

            private void run(LongSupplier step) {
                for (long nanos = step.getAsLong(); nanos != DONE; nanos = step.getAsLong()) {
                    wakeup.sleep(nanos);
                }
            }

            @Override
            public void wake() {
                wakeup.wake();
            }
        };
    }
}
