package io.cairn.server.machine;

import com.sun.management.ThreadMXBean;
import io.cairn.common.ByteSize;
import java.lang.management.ManagementFactory;

/**
 * Aborts a loop that retains what it allocates, before the JVM runs out of heap in other threads too. A call that only produces
 * garbage is not affected. An instance is confined to the thread that it guards.
 */
final class HeapGuard {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /**
     * The size of a step, which is the number of bytes that a call may allocate between two measurements of the heap. A
     * loop is detected within about two steps after the heap is half full.
     */
    private static final long STEP_BYTES = HEAP_BYTES / 8;

    /**
     * The size above which a single allocation is checked in advance. Smaller allocations are left to {@link #check},
     * which runs several times before they add up to a step.
     */
    private static final long ALLOCATION_BYTES_MIN = 1 << 20;

    private static final long UNKNOWN = -1;

    private long allocatedAtCheck = UNKNOWN;
    private long liveAtCheck = UNKNOWN;

    void reset() {
        allocatedAtCheck = UNKNOWN;
        liveAtCheck = UNKNOWN;
    }

    /**
     * Measures the heap if the thread has allocated enough since the last measurement.
     *
     * @throws OutOfMemoryError if live objects fill more than half of the heap, and have grown by more than half a step
     *     since their lowest measurement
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

    /**
     * Checks a single allocation whose size the state machine has chosen. Call this method before the allocation,
     * because it could otherwise succeed and leave no heap for the peer.
     *
     * @throws OutOfMemoryError if the allocation would take more than half of the free heap
     */
    static void checkAllocation(long bytes) {
        if (bytes > ALLOCATION_BYTES_MIN && !fits(bytes)) {
            if (bytes <= HEAP_BYTES / 2) {
                System.gc();
            }
            if (!fits(bytes)) {
                throw new OutOfMemoryError(
                        "an allocation of " + ByteSize.format(bytes) + " does not fit into the heap");
            }
        }
    }

    private static boolean fits(long bytes) {
        return bytes <= (HEAP_BYTES - used()) / 2;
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
