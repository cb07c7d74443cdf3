package io.cairn.tools.undo;

import io.cairn.client.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that differ between two states, by iterating over both in key order.
 *
 * @param sameHistory whether equal modification revisions prove that a key is unchanged; false for a backup, which may
 *     come from another cluster
 */
record KeyComparison(SortedKeys before, SortedKeys after, boolean sameHistory) {
    void run(UndoListener listener, KeyDiff.Sink sink) throws IOException, InterruptedException {
        for (long done = 0; before.peek() != null || after.peek() != null; done++) {
            listener.compared(done);
            KeyDiff diff = next();
            if (diff != null && !KeyDiff.isSame(diff.before(), diff.after())) {
                sink.accept(diff);
            }
        }
    }

    /** Moves past the smallest key; returns null if it is certainly unchanged. */
    private @Nullable KeyDiff next() throws IOException, InterruptedException {
        KeyValue older = before.peek();
        KeyValue newer = after.peek();
        if (newer == null || older != null && older.key().compareTo(newer.key()) < 0) {
            KeyValue deleted = before.take();
            return new KeyDiff(deleted, KeyDiff.missing(deleted.key()));
        }
        if (older == null || !older.key().equals(newer.key())) {
            return new KeyDiff(KeyDiff.missing(newer.key()), after.take());
        }
        if (sameHistory && older.modRevision() == newer.modRevision()) {
            before.skip();
            after.skip();
            return null;
        }
        return new KeyDiff(before.take(), after.take());
    }
}
