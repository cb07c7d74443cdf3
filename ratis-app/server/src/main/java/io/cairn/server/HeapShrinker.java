package io.cairn.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.cairn.common.concurrent.PooledScheduler;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Returns unused heap to the operating system after a period of load. G1 resizes the heap only during a collection, and
 * an idle peer has no collections. The JVM flags that make G1 collect periodically and keep little free space are
 * harmful under load, so this class sets them only for a few seconds. The collections are concurrent, with only short
 * pauses.
 *
 * <p>Use this class only if the peer has its own JVM. Not thread-safe.
 */
final class HeapShrinker {
    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * The number of polls without a garbage collection after which a peer counts as idle. A light load may count as
     * idle too.
     */
    static final int IDLE_POLLS = 4;

    /**
     * The number of polls for which the flags stay set. This is ten seconds, which is enough for several marking cycles
     * on a heap of the default size.
     */
    static final int SHRINKING_POLLS = 2;

    /**
     * The committed heap size up to which the heap is not shrunk. This size is slightly larger than the heap of a new
     * peer.
     */
    private static final long COMMITTED_BYTES_MIN = 64L << 20;

    /**
     * The factor by which the heap must have grown since it was last shrunk before it is shrunk again. Without this
     * minimum, G1 would mark a large live heap over and over.
     */
    private static final double GROWTH_MIN = 1.25;

    /**
     * The flags that make G1 shrink the heap. They are set in this order and restored in reverse order, because the JVM
     * rejects a minimum that is above the maximum.
     */
    private static final List<Flag> SHRINKING = List.of(
            new Flag("MinHeapFreeRatio", "0"),
            new Flag("MaxHeapFreeRatio", "20"),
            new Flag("G1PeriodicGCInterval", "1500"));

    private record Flag(String name, String value) {}

    /** The heap of a JVM, and its manageable flags. */
    interface Heap {
        long collections();

        long committedBytes();

        String flag(String name);

        void setFlag(String name, String value);
    }

    private final Heap heap;

    /** The original flag values, in the order in which they are restored. Empty unless the heap is being shrunk. */
    private final Deque<Flag> replaced = new ArrayDeque<>();

    private long collections;
    private int polls;
    private long shrunkBytes;

    HeapShrinker(Heap heap) {
        this.heap = heap;
    }

    /** Watches the heap of this JVM until it exits. */
    static void start() {
        new PooledScheduler("heap-shrinker").every(POLL_INTERVAL, new HeapShrinker(new OwnHeap())::poll);
    }

    void poll() {
        long before = collections;
        collections = heap.collections();
        if (!replaced.isEmpty()) {
            if (++polls >= SHRINKING_POLLS) {
                restoreFlags();
            }
        } else if (collections != before) {
            polls = 0;
        } else if (++polls >= IDLE_POLLS) {
            polls = 0;
            if (hasGrown() && heap.flag("UseG1GC").equals("true")) {
                SHRINKING.forEach(this::replace);
            }
        }
    }

    private boolean hasGrown() {
        return heap.committedBytes() > Math.max(COMMITTED_BYTES_MIN, GROWTH_MIN * shrunkBytes);
    }

    private void replace(Flag flag) {
        replaced.push(new Flag(flag.name(), heap.flag(flag.name())));
        heap.setFlag(flag.name(), flag.value());
    }

    private void restoreFlags() {
        while (!replaced.isEmpty()) {
            Flag flag = replaced.pop();
            heap.setFlag(flag.name(), flag.value());
        }
        polls = 0;
        shrunkBytes = heap.committedBytes();
    }

    private static final class OwnHeap implements Heap {
        @Override
        public long collections() {
            return ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                    .sum();
        }

        @Override
        public long committedBytes() {
            return Runtime.getRuntime().totalMemory();
        }

        @Override
        public String flag(String name) {
            return flags().getVMOption(name).getValue();
        }

        @Override
        public void setFlag(String name, String value) {
            flags().setVMOption(name, value);
        }

        private static HotSpotDiagnosticMXBean flags() {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        }
    }
}
