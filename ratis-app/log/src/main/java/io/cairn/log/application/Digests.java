package io.cairn.log.application;

import io.cairn.common.Bytes;
import io.cairn.log.application.HashingMachine.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The digests of this peer's latest entries, and how many voters agree. Thread-safe. */
final class Digests {
    /** Several seconds of entries at full speed, in a few MB. */
    static final int KEPT = 16_384;

    /** Rounds that a peer waits for a third opinion: a voter that lags or restarts gets about 15 s. */
    static final int DISPUTE_ROUNDS_MAX = 30;

    private final NavigableMap<Long, Entry> entries = new TreeMap<>();

    /** Kept separately, so that new entries do not evict them. */
    private final NavigableMap<Long, Entry> disputed = new TreeMap<>();

    /** An entry for which this peer's result has no majority. */
    record Divergence(long index, Bytes firstKey) {}

    private static final class Entry {
        private final Digest own;
        private int same = 1;
        private int different;
        private int disputedRounds;

        Entry(Digest own) {
            this.own = own;
        }
    }

    synchronized void add(long index, Digest digest) {
        entries.put(index, new Entry(digest));
        if (entries.size() > KEPT) {
            entries.pollFirstEntry();
        }
    }

    synchronized boolean isDisputed() {
        return !disputed.isEmpty();
    }

    /** Returns 0 if there are no entries. */
    synchronized long lastIndex() {
        return entries.isEmpty() ? 0 : entries.lastKey();
    }

    synchronized Map<Long, Integer> between(long after, long through) {
        Map<Long, Integer> hashes = new HashMap<>();
        entries.subMap(after, false, Math.max(after, through), true)
                .forEach((index, entry) -> hashes.put(index, entry.own.hash()));
        return hashes;
    }

    /** Counts the digest of another voter; once for each voter and entry. */
    synchronized void compare(long index, int hash) {
        Entry entry = entries.getOrDefault(index, disputed.get(index));
        if (entry == null) {
            return;
        }
        if (entry.own.hash() == hash) {
            entry.same++;
        } else {
            entry.different++;
            disputed.put(index, entry);
        }
    }

    /**
     * Ends a round of comparisons.
     *
     * @param peers the number of voters, plus this peer if it is not one
     * @return the first disputed entry that a majority cannot confirm, or has not confirmed in time
     */
    synchronized Optional<Divergence> endRound(int peers) {
        int majority = peers / 2 + 1;
        disputed.values().removeIf(entry -> entry.same >= majority);
        for (Map.Entry<Long, Entry> one : disputed.entrySet()) {
            Entry entry = one.getValue();
            if (peers - entry.different < majority || ++entry.disputedRounds > DISPUTE_ROUNDS_MAX) {
                return Optional.of(new Divergence(one.getKey(), entry.own.firstKey()));
            }
        }
        return Optional.empty();
    }
}
