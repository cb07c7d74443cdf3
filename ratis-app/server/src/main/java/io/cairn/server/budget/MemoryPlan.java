package io.cairn.server.budget;

import io.cairn.statemachine.store.EntryLimit;

/**
 * How a peer's memory is divided. Every local limit on memory is derived here; docs/operations.md has the table.
 *
 * @param limitBytes all the memory that the peer may use
 * @param heapBytes the heap that the peer may use
 */
public record MemoryPlan(long limitBytes, long heapBytes) {
    private static final long MIB = 1 << 20;

    /** The smallest limit that a peer works in. */
    public static final long LIMIT_MIN = 256 * MIB;

    /** Applies if neither the operator nor a cgroup sets a limit. Three such peers fit on a laptop. */
    public static final long LIMIT_DEFAULT = 1024 * MIB;

    /** Set aside for the JVM's classes and code before the rest is halved. scripts/lib/memory.sh sizes the heap alike. */
    private static final long JVM_BYTES = 64 * MIB;

    /** A write is copied on its way to the store, and several are on their way at once. */
    private static final int HEAP_PER_REQUEST = 24;

    /** A program's heap may have to hold three peers and the program itself. */
    private static final int PEERS_PER_SHARED_HEAP = 4;

    /** The plan for this limit, with less heap if this JVM has less. */
    public static MemoryPlan of(long limitBytes) {
        long heap = (limitBytes - JVM_BYTES) / 2;
        return new MemoryPlan(limitBytes, Math.min(heap, Runtime.getRuntime().maxMemory()));
    }

    /** The smallest limit under which a peer can accept write requests of this size. */
    public static long limitForRequests(long maxRequestBytes) {
        return Math.max(LIMIT_MIN, limitForHeap(maxRequestBytes * HEAP_PER_REQUEST));
    }

    /** The default limit of a peer inside a program whose JVM has this much heap. */
    public static long limitInSharedHeap(long jvmHeapBytes) {
        long limit = limitForHeap(jvmHeapBytes / PEERS_PER_SHARED_HEAP);
        return Math.max(LIMIT_MIN, Math.min(limit, LIMIT_DEFAULT));
    }

    private static long limitForHeap(long heapBytes) {
        return 2 * heapBytes + JVM_BYTES;
    }

    /** Requests that were received, wholly or in part, and are not answered yet. In direct memory, then on the heap. */
    public long requestBytes() {
        return heapBytes / 8;
    }

    /** Responses that are being built, on the heap, or that their clients have not read yet, in direct memory. */
    public long responseBytes() {
        return heapBytes / 8;
    }

    /** The state of open connections and calls, on the heap. */
    public long connectionBytes() {
        return heapBytes / 8;
    }

    /** Applying one log entry. The cluster uses the smallest value of its members; see {@link EntryLimit}. */
    public long entryBytes() {
        return Math.max(EntryLimit.BYTES_MIN, Math.min(heapBytes / 4, EntryLimit.BYTES_MAX));
    }
}
