package io.cairn.server.integrity;

import io.cairn.store.machine.EntryAttempt;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes of what the state machine returned and wrote in the latest entries. This class also remembers the entry in
 * which another member's hash was found to differ. The apply thread records an entry's hash before the store has the
 * entry's running checksum, so the hash is available by the time members compare that checksum. Thread-safe.
 */
public final class ResultHashes {
    /**
     * How many entries' results are kept, counting only entries in which the state machine ran. This covers several
     * seconds at full speed, and takes a few MB.
     */
    static final int KEPT = 16_384;

    private final NavigableMap<Long, Result> results = new TreeMap<>();
    private @Nullable Difference difference;

    /**
     * The state machine's result in one entry.
     *
     * @param hash see {@code ChecksumResponse} in peer.proto
     */
    private record Result(long hash, String firstCall) {}

    /**
     * An entry for which another member had a different result.
     *
     * @param inData whether the state machine's changes differ too
     */
    public record Difference(long index, String firstCall, boolean inData) {
        @Override
        public String toString() {
            return "Raft log entry " + index + ", which begins with " + firstCall;
        }
    }

    /** Records what the state machine did in one entry. */
    public synchronized void record(long index, EntryAttempt.Effects effects) {
        long hash = (long) effects.after() << Integer.SIZE | Integer.toUnsignedLong(effects.results());
        results.put(index, new Result(hash, effects.first().toString()));
        if (results.size() > KEPT) {
            results.pollFirstEntry();
        }
    }

    /** Returns the retained hashes of the entries after {@code after}, up to and including {@code through}. */
    synchronized Map<Long, Long> hashes(long after, long through) {
        return results.subMap(after, false, Math.max(after, through), true).entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().hash()));
    }

    /**
     * Compares another member's hashes with these, and returns a difference that was not known. A difference in the
     * data takes precedence over an earlier difference in the result alone. For example, if entry 10 differs only in
     * its result and entry 12 differs in its data, the difference in entry 12 is returned.
     *
     * @param since the entry up to which differences no longer matter
     */
    synchronized Optional<Difference> compare(Map<Long, Long> theirs, long since) {
        Optional<Difference> known = differenceAfter(since);
        Optional<Difference> found = theirs.entrySet().stream()
                .filter(entry -> entry.getKey() > since)
                .flatMap(entry -> Stream.ofNullable(compare(entry.getKey(), entry.getValue())))
                .min(Comparator.comparing((Difference one) -> !one.inData()).thenComparingLong(Difference::index))
                .filter(first ->
                        known.isEmpty() || (first.inData() && !known.get().inData()));
        found.ifPresent(first -> difference = first);
        return found;
    }

    private @Nullable Difference compare(long index, long theirs) {
        Result own = results.get(index);
        return own == null || own.hash() == theirs
                ? null
                : new Difference(index, own.firstCall(), (own.hash() ^ theirs) >>> Integer.SIZE != 0);
    }

    /** Returns the difference that {@link #compare} has found, if its entry is after this index. */
    public synchronized Optional<Difference> differenceAfter(long index) {
        return Optional.ofNullable(difference).filter(found -> found.index() > index);
    }
}
