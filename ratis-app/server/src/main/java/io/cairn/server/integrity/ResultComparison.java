package io.cairn.server.integrity;

import io.cairn.server.integrity.ResultHashes.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link DivergenceCheck} that distinguishes a nondeterministic state machine from damaged data. A
 * repair does not help against nondeterminism. Not thread-safe.
 */
final class ResultComparison {
    /** Rounds that a dispute waits for another voter's result: a voter that lags or restarts gets about 15 s. */
    static final int DISPUTED_ROUNDS_MAX = 60;

    /** Rounds that a peer still responds after it has lost a dispute, so that the others learn its result before it stops. */
    static final int LOST_ROUNDS = 2;

    private final ResultHashes own;
    private final long ownId;

    /** The results up to this entry are not compared again. */
    private long comparedIndex;

    private @Nullable Dispute dispute;

    /**
     * An entry with differing results. The members' hashes are kept here, since the peers forget them as they apply
     * further entries.
     */
    private static final class Dispute {
        final Result result;
        final Map<Long, Integer> hashes = new HashMap<>();
        int rounds;

        Dispute(Result result) {
            this.result = result;
        }
    }

    ResultComparison(ResultHashes own, long ownId) {
        this.own = own;
        this.ownId = ownId;
    }

    /** The next round needs the results of the entries after this one. */
    long comparedIndex() {
        return comparedIndex;
    }

    boolean isDisputed() {
        return dispute != null;
    }

    /**
     * Compares the results up to an entry with those that have arrived so far.
     *
     * @param theirs the hashes of each voter that has responded, by entry
     */
    void compare(long index, Map<Long, Map<Long, Integer>> theirs, Set<Long> voters) {
        if (dispute != null && verdict(dispute, theirs, voters) instanceof HashVerdict.Confirmed) {
            comparedIndex = dispute.result.index();
            dispute = null;
        }
        if (dispute == null) {
            dispute = firstDispute(index, theirs, voters);
        }
    }

    private @Nullable Dispute firstDispute(long index, Map<Long, Map<Long, Integer>> theirs, Set<Long> voters) {
        for (Result result : own.between(comparedIndex, index)) {
            if (theirs.values().stream().anyMatch(other -> differs(result.hash(), other.get(result.index())))) {
                Dispute found = new Dispute(result);
                if (!(verdict(found, theirs, voters) instanceof HashVerdict.Confirmed)) {
                    return found;
                }
            }
        }
        return null;
    }

    private static boolean differs(int own, @Nullable Integer other) {
        return other != null && other != own;
    }

    private HashVerdict verdict(Dispute disputed, Map<Long, Map<Long, Integer>> theirs, Set<Long> voters) {
        disputed.hashes.put(ownId, disputed.result.hash());
        theirs.forEach((voter, hashes) -> Optional.ofNullable(hashes.get(disputed.result.index()))
                .ifPresent(hash -> disputed.hashes.put(voter, hash)));
        return HashVerdict.of(ownId, disputed.hashes, voters);
    }

    /** Enough voters have applied this entry, and no result up to it is disputed. */
    void agreed(long index) {
        comparedIndex = Math.max(comparedIndex, index);
    }

    /** Counts a round of the dispute. Returns why this peer must stop, if no majority can confirm it or none has in time. */
    Optional<String> endRound(Set<Long> voters) {
        if (dispute == null) {
            return Optional.empty();
        }
        Dispute open = dispute;
        long against = voters.stream()
                .filter(voter -> differs(open.result.hash(), open.hashes.get(voter)))
                .count();
        boolean lost = voters.size() - against <= voters.size() / 2;
        if (lost) {
            open.rounds = Math.max(open.rounds, DISPUTED_ROUNDS_MAX - LOST_ROUNDS);
        }
        return ++open.rounds > DISPUTED_ROUNDS_MAX ? Optional.of(own.notDeterministic(open.result)) : Optional.empty();
    }
}
