package io.cairn.server.integrity;

import io.cairn.common.Bytes;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Hashes of what the state machine returned and wrote in the latest entries. The apply thread records them before the store has the
 * entry's running checksum. Thread-safe.
 */
public final class ResultHashes {
    /**
     * How many entries' results are kept, counting only entries in which the machine ran: several seconds at full
     * speed, in a few MB.
     */
    static final int KEPT = 16_384;

    private final String machine;
    private final NavigableMap<Long, Result> results = new TreeMap<>();

    /**
     * What the machine did in one entry.
     *
     * @param firstKey the beginning of the first key that it changed; empty if it changed none
     */
    record Result(long index, int hash, Bytes firstKey) {}

    /** @param machine the state machine's name, for messages */
    public ResultHashes(String machine) {
        this.machine = machine;
    }

    /** Records the hash of the state machine's calls so far in one entry. */
    public synchronized void record(long index, int hash, Bytes firstKey) {
        results.put(index, new Result(index, hash, firstKey));
        if (results.size() > KEPT) {
            results.pollFirstEntry();
        }
    }

    /** The retained results of the entries after {@code after}, up to and including {@code through}, in order. */
    synchronized List<Result> between(long after, long through) {
        return List.copyOf(
                results.subMap(after, false, Math.max(after, through), true).values());
    }

    /** The hashes of {@link #between}, by entry. */
    public Map<Long, Integer> hashes(long after, long through) {
        return between(after, through).stream().collect(Collectors.toMap(Result::index, Result::hash));
    }

    /** The message with which a peer stops when no majority confirms its result. */
    String notDeterministic(Result own) {
        String changed = own.firstKey().isEmpty() ? "no key" : "the key '" + own.firstKey() + "' first";
        return "the state machine " + machine + " is not deterministic: Raft log entry " + own.index()
                + ", which changed "
                + changed + " here, had another result on another peer, and no majority confirms this one."
                + " Fix it and keep this data directory. If the other members serve clients, start this peer on an empty one;"
                + " if a majority has stopped, restore a backup";
    }
}
