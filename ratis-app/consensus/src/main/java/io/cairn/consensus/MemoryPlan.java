package io.cairn.consensus;

import io.cairn.store.entry.EntryLimit;

/**
 * How a peer's memory is divided. Every local limit on memory is derived here; docs/reference/memory.md has the table.
 *
 * @param limitBytes all the memory that the peer may use
 * @param heapBytes the heap that the peer may use
 */
public record MemoryPlan(long limitBytes, long heapBytes) {
    private static final long MIB = 1 << 20;

    /** The smallest limit that a peer works in. */
    public static final long LIMIT_MIN = 256 * MIB;

    /**
     * The limit that applies if neither the operator nor a cgroup sets a limit. Three peers with this limit fit on a
     * laptop.
     */
    public static final long LIMIT_DEFAULT = 1024 * MIB;

    /** The plan for {@link #LIMIT_DEFAULT}. */
    public static final MemoryPlan DEFAULT = new MemoryPlan(LIMIT_DEFAULT, heapFor(LIMIT_DEFAULT));

    /** Memory for the JVM's classes and code. Half of the rest is heap; scripts/lib/memory.sh uses the same formula. */
    private static final long JVM_BYTES = 64 * MIB;

    /**
     * The heap needed, as a multiple of the request size: a write is copied on its way to the store, and several writes
     * are in flight at once.
     */
    private static final int HEAP_PER_REQUEST = 24;

    /** A program's heap may have to hold three peers and the program itself. */
    private static final int PEERS_PER_SHARED_HEAP = 4;

    /** The heap that Ratis uses per Raft log entry to remember where the entry is stored. */
    private static final int LOG_INDEX_ENTRY_BYTES = 256;

    /** The heap that the leader uses to track the deadline of one lease. */
    private static final int LEASE_BYTES = 192;

    /** The heap used by one watch, excluding its keys. */
    private static final int WATCH_BYTES = 512;

    /** The plan for this limit, with less heap if this JVM has less. */
    public static MemoryPlan of(long limitBytes) {
        return new MemoryPlan(
                limitBytes, Math.min(heapFor(limitBytes), Runtime.getRuntime().maxMemory()));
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

    private static long heapFor(long limitBytes) {
        return (limitBytes - JVM_BYTES) / 2;
    }

    private static long limitForHeap(long heapBytes) {
        return 2 * heapBytes + JVM_BYTES;
    }

    /** The budget for requests that were received, fully or in part, and have no response yet. */
    public long requestBytes() {
        return heapBytes / 8;
    }

    /**
     * The budget for responses that are being built, or that their clients have not read yet. Responses beyond it are
     * spooled to disk.
     */
    public long responseBytes() {
        return heapBytes / 8;
    }

    /** The heap budget for the state of open connections and calls. */
    public long connectionBytes() {
        return heapBytes / 8;
    }

    /**
     * The budget for applying one Raft log entry. The cluster uses the smallest value of its members; see
     * {@link EntryLimit}.
     */
    public long entryBytes() {
        return Math.max(EntryLimit.BYTES_MIN, Math.min(heapBytes / 4, EntryLimit.BYTES_MAX));
    }

    /** The budget for commands that wait for this peer's proposer. They are copies of requests. */
    public long proposalBytes() {
        return heapBytes / 8;
    }

    /** The budget for the batches of all peers that wait to be appended to the leader's Raft log. */
    public long batchBytes() {
        return heapBytes / 8;
    }

    /** The maximum number of entries that the Raft log should hold, however small they are. */
    public long logEntries() {
        return heapBytes / 8 / LOG_INDEX_ENTRY_BYTES;
    }

    /**
     * The size of a Raft log segment. Ratis keeps a few segments on the heap, where small entries take four times their
     * size.
     */
    public long raftLogSegmentBytes() {
        return Long.highestOneBit(heapBytes / 40);
    }

    /** The maximum number of leases in the cluster. */
    public long leases() {
        return heapBytes / 8 / LEASE_BYTES;
    }

    /** The maximum number of watches across all clients. */
    public long watches() {
        return heapBytes / 8 / WATCH_BYTES;
    }

    /**
     * The budget for the keys of all watches. They need their own budget, since one key may be as long as a request.
     */
    public long watchKeyBytes() {
        return heapBytes / 32;
    }

    /**
     * The budget for recent events, kept for watches that lag slightly. With their encodings, the events take two or
     * three times this size.
     */
    public long watchWindowBytes() {
        return heapBytes / 120;
    }

    /**
     * The store's memory, mostly outside the heap. Under a small limit, little is left after the JVM's needs, so the
     * share of the cache grows with the limit: from 1/64 at 256 MiB and 1/32 at 1 GiB up to a sixth.
     */
    public long storeCacheBytes() {
        return Math.max(4 * MIB, limitBytes / Math.max(6, 32 * LIMIT_DEFAULT / limitBytes));
    }

    /** The budget for the store's cache of ranges that were read. */
    public long rangeCacheBytes() {
        return heapBytes / 8;
    }
}
