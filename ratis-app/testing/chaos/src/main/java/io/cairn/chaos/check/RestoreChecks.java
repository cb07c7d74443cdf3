package io.cairn.chaos.check;

import static java.util.Objects.requireNonNull;

import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.FirstState;
import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Checks each restored cluster against the clusters before it. */
final class RestoreChecks {
    private RestoreChecks() {}

    static List<Violation> check(SplitHistory split) {
        List<Violation> found = new ArrayList<>();
        NavigableMap<Long, HistoryEntry> earlier = new TreeMap<>();
        for (int timeline = 1; timeline < split.size(); timeline++) {
            earlier.putAll(revisions(split.history(timeline - 1)));
            History history = split.history(timeline);
            Restored restored = split.restore(timeline);
            found.addAll(nothingIsLost(history, restored, split.evidence(split.at(restored.taken()))));
            found.addAll(peersStartEqual(history));
            if (!earlier.isEmpty()) {
                found.addAll(revisionsAreNew(history, earlier));
                found.addAll(clientsRelist(history, earlier.lastKey()));
            }
        }
        return found;
    }

    /** Checks that every peer begins with exactly the keys that the old cluster had at the revision of the copy. */
    private static List<Violation> nothingIsLost(History history, Restored restored, Evidence old) {
        Findings findings = new Findings("restore");
        for (FirstState state : history.all(FirstState.class)) {
            List<KeyValue> keys = state.keys().getKvsList();
            if (LongStream.rangeClosed(restored.revisionMin(), restored.revisionMax())
                    .noneMatch(revision -> keys.equals(keysAt(old, revision)))) {
                List<KeyValue> expected = keysAt(old, restored.revisionMin());
                findings.add(
                        state.peer() + " did not begin with the state that was saved: it lacks "
                                + firstOnlyIn(expected, keys) + " and has in addition " + firstOnlyIn(keys, expected),
                        restored);
            }
        }
        return findings.all();
    }

    private static List<KeyValue> keysAt(Evidence evidence, long revision) {
        return evidence.timeline().at(revision).in(ModelRange.EVERYTHING);
    }

    private static String firstOnlyIn(List<KeyValue> these, List<KeyValue> others) {
        return these.stream()
                .filter(kv -> !others.contains(kv))
                .findFirst()
                .map(kv -> "{" + ShortFormat.text(kv) + "}")
                .orElse("nothing");
    }

    private static List<Violation> peersStartEqual(History history) {
        Findings findings = new Findings("agreement");
        List<FirstState> states = history.all(FirstState.class);
        for (FirstState state : states) {
            FirstState first = states.get(0);
            if (state.revision() != first.revision()
                    || !state.keys().getKvsList().equals(first.keys().getKvsList())) {
                findings.add(first.peer() + " and " + state.peer() + " began differently, at revisions "
                        + first.revision() + " and " + state.revision());
            }
        }
        return findings.all();
    }

    /**
     * Checks that all revisions are higher than those of every earlier cluster. No revision may have two meanings, and
     * fencing tokens must only increase.
     */
    private static List<Violation> revisionsAreNew(History history, NavigableMap<Long, HistoryEntry> earlier) {
        Findings findings = new Findings("revisions");
        NavigableMap<Long, HistoryEntry> old = revisions(history).headMap(earlier.lastKey(), true);
        old.keySet().stream()
                .filter(earlier::containsKey)
                .findFirst()
                .ifPresent(twice -> findings.add(
                        "revision " + twice + " was issued by two clusters",
                        requireNonNull(earlier.get(twice)),
                        requireNonNull(old.get(twice))));
        if (!old.isEmpty()) {
            Map.Entry<Long, HistoryEntry> highest = earlier.lastEntry();
            findings.add(
                    "went back from " + highest.getKey() + " to " + old.firstKey(),
                    highest.getValue(),
                    old.firstEntry().getValue());
        }
        return findings.all();
    }

    /** The revisions that clients saw, each with a response that shows it. */
    private static NavigableMap<Long, HistoryEntry> revisions(History history) {
        NavigableMap<Long, HistoryEntry> received = new TreeMap<>();
        for (Invocation operation : history.operations()) {
            Responses.of(operation).ifPresent(response -> received.putIfAbsent(Revisions.of(response), operation));
        }
        for (WatchReceived watch : history.all(WatchReceived.class)) {
            WatchResponse response = watch.response();
            Stream.concat(
                            Stream.of(Revisions.of(response)),
                            response.getEventsList().stream()
                                    .map(event -> event.getKv().getModRevision()))
                    .forEach(revision -> received.putIfAbsent(revision, watch));
        }
        // Revision 0 stands for a response without a header.
        received.remove(0L);
        return received;
    }

    /**
     * Checks that a client that resumes from a revision of an earlier cluster gets a compaction error. If the client
     * got events, a progress response or no response, it would keep cached writes that the restore has lost.
     */
    private static List<Violation> clientsRelist(History history, long highestOld) {
        Findings findings = new Findings("relist");
        for (WatchHistory recorded : WatchHistory.all(history)) {
            long start = recorded.opened().request().getStartRevision();
            boolean resumed = start > 0 && start <= highestOld + 1;
            boolean compactedOrClosed = recorded.received().isEmpty()
                    ? recorded.closed()
                    : recorded.responses().get(0).getCompactRevision() > 0;
            if (resumed && !compactedOrClosed) {
                findings.add("a watch resumed at revision " + start + " did not end as compacted", recorded.opened());
            }
        }
        for (Invocation operation : history.operations()) {
            long revision = operation.request() instanceof RangeRequest range ? range.getRevision() : 0;
            if (revision > 0
                    && revision <= highestOld
                    && Responses.of(operation).isPresent()) {
                findings.add("revision " + revision + " of an earlier cluster was read", operation);
            }
        }
        return findings.all();
    }
}
