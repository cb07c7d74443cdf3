package io.cairn.cli.migrate;

import io.cairn.client.Watches.WatchEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * What one revision of the old cluster changed.
 *
 * @param events never empty; in the order in which they happened
 */
record Change(long revision, List<WatchEvent> events) {
    /** Splits a watch batch by revision. A batch never contains a partial revision. */
    static List<Change> of(List<WatchEvent> batch) {
        List<Change> changes = new ArrayList<>();
        int from = 0;
        for (int i = 1; i <= batch.size(); i++) {
            if (i == batch.size() || revision(batch, i) != revision(batch, from)) {
                changes.add(new Change(revision(batch, from), batch.subList(from, i)));
                from = i;
            }
        }
        return changes;
    }

    private static long revision(List<WatchEvent> batch, int index) {
        return batch.get(index).kv().modRevision();
    }
}
