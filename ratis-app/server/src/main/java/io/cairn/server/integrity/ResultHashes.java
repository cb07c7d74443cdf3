package io.cairn.server.integrity;

import io.cairn.common.Bytes;
import io.cairn.store.engine.RecentChecksums;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Hashes of what the state machine returned and wrote in the latest entries. The apply thread records them before the store has the
 * entry's running checksum; any thread may read.
 */
public final class ResultHashes {
    private final String machine;
    private final RecentChecksums hashes = new RecentChecksums();
    private final AtomicReferenceArray<Bytes> firstKeys = new AtomicReferenceArray<>(RecentChecksums.KEPT);

    /**
     * What the machine did in one entry.
     *
     * @param firstKey the beginning of the first key that it changed; empty if it changed none
     */
    record Result(long index, int hash, Bytes firstKey) {}

    /** @param machine its name, for messages */
    public ResultHashes(String machine) {
        this.machine = machine;
    }

    /** Records the calls of the machine in an entry so far. */
    public void record(long index, int hash, Bytes firstKey) {
        firstKeys.set(slot(index), firstKey);
        hashes.add(index, hash);
    }

    /** The hashes that are still known of the entries after one index, up to and including another. */
    public NavigableMap<Long, Integer> between(long after, long through) {
        NavigableMap<Long, Integer> found = new TreeMap<>();
        long last = Math.min(through, hashes.lastIndex());
        for (long index = Math.max(after, last - RecentChecksums.KEPT) + 1; index <= last; index++) {
            long entry = index;
            hashes.after(index).ifPresent(hash -> found.put(entry, hash));
        }
        return found;
    }

    Result result(long index, int hash) {
        return new Result(index, hash, firstKeys.get(slot(index)));
    }

    private static int slot(long index) {
        return Math.floorMod(index, RecentChecksums.KEPT);
    }

    /** Why a peer stops whose result no majority confirms. */
    String notDeterministic(Result own) {
        String changed = own.firstKey().isEmpty() ? "no key" : "the key '" + own.firstKey() + "' first";
        return "the state machine " + machine + " is not deterministic: Raft log entry " + own.index()
                + ", which changed "
                + changed + " here, had another result on another peer, and no majority confirms this one."
                + " Fix it and keep this data directory. If the other members serve clients, start this peer on an empty one;"
                + " if a majority has stopped, restore a backup";
    }
}
