package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Revisions;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Records when clients learned that the store had reached each revision. */
final class ObservedRevisions {
    private final NavigableMap<Long, Long> revisionByTime = new TreeMap<>();
    private final NavigableMap<Long, Long> timeByRevision = new TreeMap<>();

    ObservedRevisions(History history) {
        for (Invocation operation : history.operations()) {
            Responses.of(operation).ifPresent(response -> add(operation.returned(), Revisions.of(response)));
        }
        for (WatchReceived received : history.all(WatchReceived.class)) {
            Message response = received.response();
            add(received.at(), Revisions.of(response));
        }
        long greatest = 0;
        for (Map.Entry<Long, Long> entry : revisionByTime.entrySet()) {
            greatest = Math.max(greatest, entry.getValue());
            entry.setValue(greatest);
        }
        long earliest = Long.MAX_VALUE;
        for (Map.Entry<Long, Long> entry : timeByRevision.descendingMap().entrySet()) {
            earliest = Math.min(earliest, entry.getValue());
            entry.setValue(earliest);
        }
    }

    private void add(long time, long revision) {
        revisionByTime.merge(time, revision, Math::max);
        timeByRevision.merge(revision, time, Math::min);
    }

    /** Returns the highest revision that any client had seen before the given time, or 0 if there is none. */
    long before(long time) {
        Map.Entry<Long, Long> entry = revisionByTime.lowerEntry(time);
        return entry == null ? 0 : entry.getValue();
    }

    /**
     * Returns the time at which a client first saw this revision or a higher one, or {@code Long.MAX_VALUE} if none
     * did.
     */
    long first(long revision) {
        Map.Entry<Long, Long> entry = timeByRevision.ceilingEntry(revision);
        return entry == null ? Long.MAX_VALUE : entry.getValue();
    }
}
