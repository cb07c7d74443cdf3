package io.cairn.server.machine;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Ends a loop that keeps what it allocates, before the JVM runs out of heap and exits. A call that only makes garbage
 * is left alone. Confined to the thread that it guards.
 */
final class HeapGuard {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The heap is measured each time that a call has allocated this much, so it is three quarters full at worst. */
    private static final long STEP_BYTES = HEAP_BYTES / 8;

    private static final long UNKNOWN = -1;

    private long allocatedAtCheck = UNKNOWN;
    private long liveAtCheck = UNKNOWN;

    void reset() {
        allocatedAtCheck = UNKNOWN;
        liveAtCheck = UNKNOWN;
    }

    /**
     * @throws OutOfMemoryError if more than half of the heap is in use, and most of the last step's allocations are
     *     live
     */
    void check() {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        if (allocatedAtCheck == UNKNOWN) {
            allocatedAtCheck = allocated;
        } else if (allocated - allocatedAtCheck >= STEP_BYTES) {
            allocatedAtCheck = allocated;
            if (used() > HEAP_BYTES / 2) {
                measure();
            }
        }
    }

    private void measure() {
        System.gc();
        long live = used();
        if (liveAtCheck == UNKNOWN || live < liveAtCheck) {
            liveAtCheck = live;
        } else if (live - liveAtCheck > STEP_BYTES / 2 && live > HEAP_BYTES / 2) {
            throw new OutOfMemoryError("a loop keeps filling the heap");
        }
    }

    private static long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
