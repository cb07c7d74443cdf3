package io.cairn.chaos.check;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.KeyValue;
import io.cairn.chaos.check.WriterSearch.WriterIndex;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry.Began;
import io.cairn.chaos.history.HistoryEntry.FirstState;
import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A run's history and the data derived from it. The event log is rebuilt from the all-keys watches that every run keeps
 * on each peer from the start. The checks compare everything else with the event log.
 */
public final class Evidence {
    /** The revision of a store that was never written to. */
    private static final long NEW = 1;

    /** The compaction revision of a store that was never compacted. */
    private static final long NEVER = -1;

    private final History history;
    private final long began;
    private final List<KeyValue> firstState;
    private final List<WatchHistory> watches;
    private final EventLog log;
    private final VersionedState timeline;
    private final ObservedRevisions observed;
    private final WriterIndex writers;
    /** The highest compaction revision requested so far, keyed by request time. */
    private final NavigableMap<Long, Long> compactions;

    private Evidence(History history) {
        this.history = history;
        began = began(history);
        firstState = history.all(FirstState.class).stream()
                .findFirst()
                .map(state -> state.keys().getKvsList())
                .orElse(List.of());
        compactions = compactions(history, isRestored() ? began : NEVER);
        watches = WatchHistory.all(history);
        log = EventLogBuilder.of(firstState, watches);
        timeline = new VersionedState(firstState, log);
        observed = new ObservedRevisions(history);
        writers = new WriterSearch(history, log, timeline, observed).search();
    }

    public static Evidence of(History history) {
        return new Evidence(history);
    }

    public History history() {
        return history;
    }

    static long began(History history) {
        return Stream.concat(
                        history.all(Began.class).stream().map(Began::revision),
                        history.all(FirstState.class).stream().map(FirstState::revision))
                .findFirst()
                .orElse(NEW);
    }

    /** Returns whether the cluster was restored, and so began with keys and leases that this history did not create. */
    boolean isRestored() {
        return !history.all(Restored.class).isEmpty();
    }

    /** Returns the keys at revision {@link #began()}. */
    List<KeyValue> firstState() {
        return firstState;
    }

    /** Returns the store's first revision. Lower revisions belong to an earlier run or timeline. */
    long began() {
        return began;
    }

    List<WatchHistory> watches() {
        return watches;
    }

    public EventLog log() {
        return log;
    }

    VersionedState timeline() {
        return timeline;
    }

    ObservedRevisions observed() {
        return observed;
    }

    WriterIndex writers() {
        return writers;
    }

    /** Returns the highest revision that may have been compacted by the end of the run. */
    long compacted() {
        return compacted(Long.MAX_VALUE);
    }

    /** Returns the highest revision that may have been compacted by the given time. */
    long compacted(long by) {
        return compactions.floorEntry(by).getValue();
    }

    private static NavigableMap<Long, Long> compactions(History history, long initially) {
        NavigableMap<Long, Long> greatest = new TreeMap<>(Map.of(Long.MIN_VALUE, initially));
        history.operations().stream()
                .filter(op -> op.request() instanceof CompactionRequest)
                .filter(op -> !(op.outcome() instanceof Completion.Refused))
                .sorted(Comparator.comparingLong(Invocation::called))
                .forEach(op -> {
                    long before = greatest.lastEntry().getValue();
                    greatest.put(op.called(), Math.max(before, ((CompactionRequest) op.request()).getRevision()));
                });
        return greatest;
    }
}
