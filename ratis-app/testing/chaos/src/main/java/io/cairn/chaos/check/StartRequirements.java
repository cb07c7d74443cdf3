package io.cairn.chaos.check;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry.InjectedFault;
import io.cairn.chaos.history.HistoryEntry.PeerStarted;
import io.cairn.chaos.history.Invocation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Determines what each process must have caught up with before serving clients. */
final class StartRequirements {
    /** The minimum time for which a starting process tries to reach a majority before it serves without one. */
    private static final Duration POLLS_FOR = Duration.ofSeconds(5);

    /**
     * How long other peers must have served linearizable requests for a majority to count as available. A request
     * counts only if it was sent at most {@code POLLS_FOR} before the starting process's first response. A majority
     * that served for less time may still have been forming.
     */
    private static final Duration SEEN_FOR = Duration.ofSeconds(2);

    /**
     * What one process must know at startup.
     *
     * @param revision the latest revision any client had seen
     * @param compacted revisions below this are no longer readable
     */
    record Requirement(PeerStarted started, long revision, long compacted) {
        /** Returns a human-readable suffix for the description of a wrong response. */
        String text() {
            return ", but before this process was started clients had seen revision " + revision
                    + (compacted > 0 ? " and a compaction at " + compacted : "");
        }
    }

    private final Map<String, NavigableMap<Long, Requirement>> byTime = new HashMap<>();

    StartRequirements(Evidence evidence) {
        for (PeerStarted started : evidence.history().all(PeerStarted.class)) {
            boolean mayExit = started.alone() && !couldFindMajority(started, evidence.history());
            long revision = Math.max(evidence.began(), evidence.observed().before(started.at()));
            byTime.computeIfAbsent(started.peer(), peer -> new TreeMap<>())
                    .put(
                            started.at(),
                            mayExit
                                    ? new Requirement(started, 0, 0)
                                    : new Requirement(started, revision, compacted(started, evidence)));
        }
    }

    /**
     * Returns the requirement for the process that was running at the time of the call. A newer process may have
     * started just afterwards and handled the call. The requirement is then too lenient for the newer process.
     */
    Optional<Requirement> of(String peer, long called) {
        return Optional.ofNullable(byTime.getOrDefault(peer, new TreeMap<>()).floorEntry(called))
                .map(Map.Entry::getValue);
    }

    private static long compacted(PeerStarted started, Evidence evidence) {
        return evidence.history().operations().stream()
                .filter(op -> op.returned() < started.at() && Responses.of(op).isPresent())
                .filter(op -> op.request() instanceof CompactionRequest)
                .mapToLong(op -> ((CompactionRequest) op.request()).getRevision())
                .max()
                .orElse(0);
    }

    /**
     * Returns whether this process could have reached a majority before its first response. That is the case if a
     * majority served the clients of other peers at the time, and no network fault can have partitioned the process
     * from that majority.
     */
    private static boolean couldFindMajority(PeerStarted started, History history) {
        List<Invocation> operations = history.operations();
        OptionalLong first = operations.stream()
                .filter(op -> op.peer().equals(started.peer()) && op.called() > started.at())
                .filter(op -> Responses.of(op).isPresent())
                .mapToLong(Invocation::returned)
                .min();
        long served = first.orElse(started.at());
        if (history.all(InjectedFault.class).stream()
                .anyMatch(fault -> fault.network() && fault.began() < served && fault.ended() > started.at())) {
            return false;
        }
        LongSummaryStatistics elsewhere = operations.stream()
                .filter(op -> !op.peer().equals(started.peer()) && Responses.isLinearizable(op.request()))
                .filter(op -> op.called() > served - POLLS_FOR.toNanos() && op.returned() < served)
                .filter(op -> Responses.of(op).isPresent())
                .mapToLong(Invocation::returned)
                .summaryStatistics();
        return elsewhere.getCount() > 1 && elsewhere.getMax() - elsewhere.getMin() >= SEEN_FOR.toNanos();
    }
}
