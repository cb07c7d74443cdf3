package io.cairn.chaos.check;

import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Trim;
import io.cairn.chaos.history.Revisions;
import io.cairn.client.CairnException.Applied;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Selects the calls that explain the logs of one timeline.
 *
 * <p>A restored cluster continues the logs of the copy that it was restored from, so responses from before that copy
 * was taken remain valid. Any other earlier write has an unknown outcome, because it may be in the copy or may have
 * been retried on the new cluster. Any other earlier response is irrelevant to this timeline.
 */
final class LogLineage {
    private LogLineage() {}

    private record Period(long from, long until) {
        boolean contains(LogCall call) {
            return from <= call.called() && call.returned() < until;
        }
    }

    static List<LogHistory> logs(SplitHistory split, int timeline) {
        List<Period> valid = periods(split, timeline);
        Map<String, List<LogCall>> logs = new TreeMap<>();
        for (int earlier = 0; earlier <= timeline; earlier++) {
            split.history(earlier).all(LogCall.class).stream()
                    .flatMap(call ->
                            valid.stream().anyMatch(period -> period.contains(call)) ? Stream.of(call) : inDoubt(call))
                    .forEach(call -> logs.computeIfAbsent(call.log(), name -> new ArrayList<>())
                            .add(call));
        }
        return logs.values().stream().map(LogHistory::new).toList();
    }

    private static List<Period> periods(SplitHistory split, int last) {
        List<Period> periods = new ArrayList<>();
        long until = last + 1 < split.size() ? split.restore(last + 1).at() : Long.MAX_VALUE;
        for (int timeline = last; timeline > 0; ) {
            Restored restored = split.restore(timeline);
            periods.add(new Period(restored.at(), until));
            timeline = split.at(restored.taken());
            until = copiedUntil(split.history(timeline).operations(), restored.revisionMin());
        }
        periods.add(new Period(Long.MIN_VALUE, until));
        return periods;
    }

    /**
     * Returns a time such that the copy at this revision contains every append that returned earlier. Appends have no
     * revisions, so the time is derived from key writes. If an append returned before a put was sent, every copy that
     * contains the put also contains the append.
     */
    private static long copiedUntil(List<Invocation> operations, long revision) {
        return operations.stream()
                .filter(op -> Responses.of(op)
                        .filter(Responses::changed)
                        .filter(response -> Revisions.of(response) <= revision)
                        .isPresent())
                .mapToLong(Invocation::called)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    private static Stream<LogCall> inDoubt(LogCall call) {
        if (call instanceof Trim trim) {
            return Stream.of(new Trim(
                    trim.log(), trim.before(), trim.retained(), Applied.UNKNOWN, trim.called(), trim.returned()));
        }
        return call instanceof Append append ? Stream.of(append.inDoubt()) : Stream.of();
    }
}
