package io.cairn.consensus;

import io.cairn.store.entry.EntryLimit;
import java.util.stream.Stream;

/**
 * The division of a peer's memory into budgets. Every local limit on memory is derived here, and
 * docs/reference/memory.md lists them.
 *
 * @param limitBytes all the memory that the peer may use
 * @param heapBytes the heap that the peer may use
 */
public record MemoryPlan(long limitBytes, long heapBytes) {
    private static final long MIB = 1 << 20;

    /** The smallest memory limit with which a peer can run. */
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

    /**
     * The number of equal parts into which the heap of an embedding application is divided. The heap may have to hold
     * three peers and the application itself.
     */
    private static final int PEERS_PER_SHARED_HEAP = 4;

    /** The heap that Ratis uses per Raft log entry to remember where the entry is stored. */
    private static final int LOG_INDEX_ENTRY_BYTES = 256;

    /**
     * The largest size of a Raft log segment. Purging deletes whole files, so small segments keep the Raft log close to
     * the size that is needed.
     */
    public static final long SEGMENT_BYTES_MAX = 8L << 20;

    /** The heap that the leader uses to track the deadline of one lease. */
    private static final int LEASE_BYTES = 192;

    /** The heap used by one watch, excluding its keys. */
    private static final int WATCH_BYTES = 512;

    /** The heap used by one subscriber of a log that has a long name. */
    private static final int SUBSCRIBER_BYTES = 768;

    /**
     * The heap that no budget covers. It holds the peer's own objects, small caches, the working data of its threads,
     * and garbage.
     */
    private static final long UNBUDGETED_BYTES = 22 * MIB;

    /**
     * The weighted budgets that share the heap. The budget for applying an entry is separate. All budgets may be
     * exhausted at the same time.
     */
    private enum Share {
        REQUESTS(7),
        RESPONSES(4),
        CONNECTIONS(5),
        // Each queue must hold the largest request.
        PROPOSALS(5),
        BATCHES(5),
        LOG_INDEX(4),
        LOG_SEGMENTS(6),
        LEASES(3),
        WATCHES(3),
        WATCH_KEYS(1),
        WATCH_WINDOW(1),
        SUBSCRIBERS(4),
        RANGE_CACHE(2);

        private static final int TOTAL_WEIGHT =
                Stream.of(values()).mapToInt(share -> share.weight).sum();

        private final int weight;

        Share(int weight) {
            this.weight = weight;
        }
    }

    /** Returns the plan for a memory limit. The planned heap never exceeds this JVM's maximum heap. */
    public static MemoryPlan of(long limitBytes) {
        return new MemoryPlan(
                limitBytes, Math.min(heapFor(limitBytes), Runtime.getRuntime().maxMemory()));
    }

    /** Returns the smallest limit under which a peer can accept write requests of this size. */
    public static long limitForRequests(long maxRequestBytes) {
        return Math.max(LIMIT_MIN, limitForHeap(maxRequestBytes * HEAP_PER_REQUEST));
    }

    /** Returns the default limit of an embedded peer in a JVM that has this much heap. */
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

    /**
     * Returns the size of a budget. The budgets together get at least half of the heap, even if the heap is smaller
     * than the heap planned for {@link #LIMIT_MIN}.
     */
    private long bytes(Share share) {
        long shared = Math.max(heapBytes / 2, heapBytes - entryBytes() - UNBUDGETED_BYTES);
        return shared / Share.TOTAL_WEIGHT * share.weight;
    }

    /** Returns the budget for requests that were received, fully or in part, and have no response yet. */
    public long requestBytes() {
        return bytes(Share.REQUESTS);
    }

    /**
     * Returns the budget for responses that are being built, or that their clients have not read yet. Responses beyond
     * it are spooled to disk.
     */
    public long responseBytes() {
        return bytes(Share.RESPONSES);
    }

    /** Returns the heap budget for the state of open connections and calls. */
    public long connectionBytes() {
        return bytes(Share.CONNECTIONS);
    }

    /**
     * Returns the budget for applying one Raft log entry. The cluster uses the smallest value of its members; see
     * {@link EntryLimit}.
     */
    public long entryBytes() {
        return Math.max(EntryLimit.BYTES_MIN, Math.min(heapBytes / 4, EntryLimit.BYTES_MAX));
    }

    /** Returns the budget for commands that wait for this peer's proposer. They are copies of requests. */
    public long proposalBytes() {
        return bytes(Share.PROPOSALS);
    }

    /** Returns the budget for the batches of all peers that wait to be appended to the leader's Raft log. */
    public long batchBytes() {
        return bytes(Share.BATCHES);
    }

    /** Returns the maximum number of entries that the Raft log should hold, however small they are. */
    public long logEntries() {
        return bytes(Share.LOG_INDEX) / LOG_INDEX_ENTRY_BYTES;
    }

    /** Returns the size of a Raft log segment. Ratis keeps three on the heap. */
    public long raftLogSegmentBytes() {
        return Math.min(SEGMENT_BYTES_MAX, Long.highestOneBit(bytes(Share.LOG_SEGMENTS) / 3));
    }

    /** Returns the maximum number of leases in the cluster. */
    public long leases() {
        return bytes(Share.LEASES) / LEASE_BYTES;
    }

    /** Returns the maximum number of watches across all clients. */
    public long watches() {
        return bytes(Share.WATCHES) / WATCH_BYTES;
    }

    /**
     * Returns the budget for the keys of all watches. They need their own budget, since one key may be as long as a
     * request.
     */
    public long watchKeyBytes() {
        return bytes(Share.WATCH_KEYS);
    }

    /**
     * Returns the budget for recent events, kept for watches that lag slightly. With their encodings, the events take
     * two or three times this size.
     */
    public long watchWindowBytes() {
        return bytes(Share.WATCH_WINDOW) / 3;
    }

    /** Returns the maximum number of log subscribers across all clients. */
    public long subscribers() {
        return bytes(Share.SUBSCRIBERS) / SUBSCRIBER_BYTES;
    }

    /**
     * Returns the store's memory, mostly outside the heap. Under a small limit, little is left after the JVM's needs,
     * so the share of the cache grows with the limit: from 1/64 at 256 MiB and 1/32 at 1 GiB up to a sixth.
     */
    public long storeCacheBytes() {
        return Math.max(4 * MIB, limitBytes / Math.max(6, 32 * LIMIT_DEFAULT / limitBytes));
    }

    /** Returns the part of the store's cache that holds ranges that were read. */
    public long rangeCacheBytes() {
        return Math.min(bytes(Share.RANGE_CACHE), storeCacheBytes() / 4);
    }

    /** Returns the budget for the store's cache of log heads, state machine keys and other rows that writes look up. It gets what the segments and the ranges leave of their shares. */
    public long rowCacheBytes() {
        return bytes(Share.LOG_SEGMENTS) - 3 * raftLogSegmentBytes() + bytes(Share.RANGE_CACHE) - rangeCacheBytes();
    }
}
