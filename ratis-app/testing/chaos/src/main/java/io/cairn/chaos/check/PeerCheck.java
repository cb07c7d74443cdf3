package io.cairn.chaos.check;

import io.cairn.chaos.history.HistoryEntry.PeerSample;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Checks the status samples of peers. The counters of a running peer must never decrease, and its term must not
 * decrease even across restarts. Each term must have at most one leader, and the Raft log must stay within its size
 * limit.
 */
final class PeerCheck implements Check {
    private final long raftLogBytesMax;

    /** @param raftLogBytesMax maximum size of a peer's Raft log on disk */
    PeerCheck(long raftLogBytesMax) {
        this.raftLogBytesMax = raftLogBytesMax;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
        Findings findings = new Findings("peer");
        Map<String, PeerSample> newest = new HashMap<>();
        Map<Long, PeerSample> leaders = new HashMap<>();
        KeptTerms terms = new KeptTerms(findings);
        for (PeerSample sample : evidence.history().all(PeerSample.class)) {
            PeerSample before = newest.put(sample.peer() + "/" + sample.start(), sample);
            if (before != null) {
                checkMonotonic("term", PeerSample::term, before, sample, findings);
                checkMonotonic("revision", PeerSample::revision, before, sample, findings);
                checkMonotonic("index", PeerSample::index, before, sample, findings);
                checkMonotonic("applied", PeerSample::applied, before, sample, findings);
            }
            terms.check(sample);
            PeerSample other = sample.leads() ? leaders.putIfAbsent(sample.term(), sample) : null;
            if (other != null && !other.peer().equals(sample.peer())) {
                findings.add(
                        "term " + sample.term() + " has two leaders, " + other.peer() + " and " + sample.peer(),
                        other,
                        sample);
            }
            if (sample.raftLogBytes() > raftLogBytesMax) {
                findings.add("the log of " + sample.peer() + " is larger than " + raftLogBytesMax + " bytes", sample);
            }
        }
        return findings.all();
    }

    private static void checkMonotonic(
            String what, ToLongFunction<PeerSample> of, PeerSample before, PeerSample after, Findings findings) {
        if (of.applyAsLong(before) > of.applyAsLong(after)) {
            findings.add(
                    what + " of " + after.peer() + " went back from " + of.applyAsLong(before) + " to "
                            + of.applyAsLong(after),
                    before,
                    after);
        }
    }

    /**
     * Checks that a peer persists a term in which it voted or accepted entries. A later process on the same data
     * directory must not start in a lower term, or it could vote twice.
     */
    static final class KeptTerms {
        /**
         * How long a peer must have been in a term before the term counts as persisted. A more recent term may not be
         * persisted yet, if the peer has not responded to anyone in it.
         */
        private static final Duration NEW = Duration.ofSeconds(1);

        private final Findings findings;
        private final Map<String, PeerSample> firstInTerm = new HashMap<>();
        private final Map<String, PeerSample> kept = new HashMap<>();

        KeptTerms(Findings findings) {
            this.findings = findings;
        }

        /** Checks a peer's next sample. A peer that does not know its term yet reports 0. */
        void check(PeerSample sample) {
            String directory = sample.peer() + "/" + sample.directory();
            PeerSample before = kept.get(directory);
            if (before != null
                    && before.start() < sample.start()
                    && sample.term() > 0
                    && sample.term() < before.term()) {
                findings.add(
                        "term of " + sample.peer() + " went back over a restart from " + before.term() + " to "
                                + sample.term(),
                        before,
                        sample);
            }
            PeerSample first = firstInTerm.merge(
                    sample.peer() + "/" + sample.start(), sample, (old, now) -> old.term() == now.term() ? old : now);
            // The commit index advanced in this term, so the peer knew the term's leader.
            if (first.index() < sample.index() && sample.at() - first.at() >= NEW.toNanos()) {
                kept.put(directory, sample);
            }
        }
    }
}
