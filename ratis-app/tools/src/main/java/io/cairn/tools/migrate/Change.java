package io.cairn.tools.migrate;

import io.cairn.client.Watches.WatchEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What one revision of the old cluster changed.
 *
 * @param events the events in the order in which they happened; never empty
 */
record Change(long revision, List<WatchEvent> events) {
    /** Splits a watch batch by revision. A batch never contains a partial revision. */
    static List<Change> of(List<WatchEvent> batch) {
        List<Change> changes = new ArrayList<>();
        batch.stream()
                .collect(Collectors.groupingBy(
                        event -> event.kv().modRevision(), LinkedHashMap::new, Collectors.toList()))
                .forEach((revision, events) -> changes.add(new Change(revision, events)));
        return changes;
    }
}
