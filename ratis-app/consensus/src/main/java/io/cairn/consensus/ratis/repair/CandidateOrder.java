package io.cairn.consensus.ratis.repair;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Prevents split votes between simultaneous candidates. In Ratis they all win the non-binding pre-vote, each votes for
 * itself, and the next election is one to two timeouts away. This nearly always happens when peers start together. Here
 * the candidate with the most up-to-date log goes first, with ties broken by lowest id; the others wait briefly for its
 * request and vote for it.
 */
public final class CandidateOrder {
    /** The preferred candidate sorts first. All ids have the same length. */
    private static final Comparator<RequestVoteRequestProto> ORDER = Comparator.comparingLong(
                    (RequestVoteRequestProto r) -> r.getCandidateLastEntry().getTerm())
            .thenComparingLong(r -> r.getCandidateLastEntry().getIndex())
            .reversed()
            .thenComparing(r -> r.getServerRequest().getRequestorId().toStringUtf8());

    /** The preferred candidate is waiting for this peer's vote, which Ratis grants only after its own election ends. */
    private static final long POLL_INTERVAL_MILLIS = 5;

    /** @param sinceNanos time of the rival's first pre-vote request in its term */
    private record Rival(RequestVoteRequestProto request, long sinceNanos) {}

    private final LongSupplier currentTerm;
    private final long timeoutNanos;
    private final LongSupplier nanos;

    /** By id. */
    private final Map<ByteString, Rival> rivals = new HashMap<>();

    /** @param electionTimeout a candidate waits up to half of this, which is cheaper than another election */
    public CandidateOrder(LongSupplier currentTerm, Duration electionTimeout) {
        this(currentTerm, electionTimeout, System::nanoTime);
    }

    CandidateOrder(LongSupplier currentTerm, Duration electionTimeout, LongSupplier nanos) {
        this.nanos = nanos;
        this.currentTerm = currentTerm;
        this.timeoutNanos = electionTimeout.toNanos() / 2;
    }

    /** Records a granted pre-vote. A repeat in the same term means the candidate lost, so the wait is not restarted. */
    synchronized void rival(RequestVoteRequestProto request) {
        long term = request.getCandidateTerm();
        rivals.values().removeIf(known -> known.request().getCandidateTerm() < term);
        rivals.putIfAbsent(request.getServerRequest().getRequestorId(), new Rival(request, nanos.getAsLong()));
    }

    /**
     * Yields to a preferred candidate until it has requested this peer's vote.
     *
     * @param own this peer's pre-vote request, which was just granted
     */
    void awaitTurn(RequestVoteRequestProto own) throws InterruptedException {
        while (!isOver(own) && isBehind(own)) {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    /** Whether a later election has begun. This peer can vote in it only after its own election has ended. */
    boolean isOver(RequestVoteRequestProto own) {
        return currentTerm.getAsLong() > own.getCandidateTerm();
    }

    private synchronized boolean isBehind(RequestVoteRequestProto own) {
        long now = nanos.getAsLong();
        return rivals.values().stream()
                .anyMatch(rival -> now - rival.sinceNanos() < timeoutNanos && ORDER.compare(rival.request(), own) < 0);
    }
}
