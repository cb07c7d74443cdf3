package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Prevents split votes between simultaneous candidates. In Ratis they all win the non-binding pre-vote, each votes for
 * itself, and the next election is one to two timeouts away. This nearly always happens when peers start together. Here
 * the candidate with the most up-to-date log goes first, with ties broken by lowest id. The others give up their
 * pre-votes, so that they can vote for it. Thread-safe.
 */
public final class CandidateOrder {
    /** The preferred candidate sorts first. All ids have the same length. */
    private static final Comparator<RequestVoteRequestProto> ORDER = Comparator.comparingLong(
                    (RequestVoteRequestProto r) -> r.getCandidateLastEntry().getTerm())
            .thenComparingLong(r -> r.getCandidateLastEntry().getIndex())
            .reversed()
            .thenComparing(r -> r.getServerRequest().getRequestorId().toStringUtf8());

    /** @param sinceNanos time of the rival's first pre-vote request in its term */
    private record Rival(RequestVoteRequestProto request, long sinceNanos) {}

    private final long timeoutNanos;
    private final Clock clock;

    /** The other candidates, by Raft id. */
    private final Map<ByteString, Rival> rivals = new HashMap<>();

    /**
     * @param electionTimeout the election timeout. A rival that has not raised its term within half of this time has
     *     lost its pre-vote.
     */
    public CandidateOrder(Duration electionTimeout, Clock clock) {
        this.clock = clock;
        this.timeoutNanos = electionTimeout.toNanos() / 2;
    }

    /**
     * Records a granted pre-vote. A second request in the same term means that the candidate lost its first pre-vote,
     * so this peer does not start waiting for that candidate again.
     */
    synchronized void rival(RequestVoteRequestProto request) {
        long term = request.getCandidateTerm();
        rivals.values().removeIf(known -> known.request().getCandidateTerm() < term);
        rivals.putIfAbsent(request.getServerRequest().getRequestorId(), new Rival(request, clock.nanoTime()));
    }

    /**
     * Returns whether this peer must give up its own pre-vote, because it has recently granted a pre-vote to a
     * preferred candidate.
     */
    synchronized boolean yields(RequestVoteRequestProto own) {
        long now = clock.nanoTime();
        return rivals.values().stream()
                .anyMatch(rival -> now - rival.sinceNanos() < timeoutNanos && ORDER.compare(rival.request(), own) < 0);
    }
}
