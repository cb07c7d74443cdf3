package io.cairn.store.keys;

import static io.cairn.store.Fixture.delete;
import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.model.KeyValue;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the intermediate states of garbage collection, since a snapshot may be taken at any time. */
class HistoryCollectorTest {
    private static final Bytes KEY = Bytes.utf8("k");

    @TempDir
    Path directory;

    /**
     * If a delete were collected before the put that precedes it, etcd would treat that put and the key's next put as
     * consecutive versions.
     */
    @Test
    void shouldNeverLeaveAPutWithoutTheDeletionThatEndedIt() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(put("k", "first"));
            fixture.compactedAndCollected(2);
            fixture.apply(delete("k"));
            for (int i = 0; i < 10; i++) {
                fixture.apply(put("other", "value " + i));
            }
            fixture.apply(put("k", "second"));
            fixture.applyOne(new Compact(fixture.store.status().revision()));
            int steps = 0;
            do {
                assertVersionsFollow(fixture.store);
                steps++;
            } while (fixture.store.tables().collectGarbage(1) > 0);
            assertEquals(14, steps, "one row each, and one look that finds nothing");
        }
    }

    private static void assertVersionsFollow(Store store) {
        try (View view = store.view();
                HistoryCursor history = view.history()) {
            KeyValue last = null;
            while (history.next()) {
                KeyValue kv = KeyValueRow.decode(history.value());
                if (!kv.key().equals(KEY)) {
                    continue;
                }
                boolean deleted = RowKeys.isTombstone(history.key());
                if (last != null && !deleted) {
                    assertEquals(last.createRevision(), kv.createRevision(), "a deletion is missing between two puts");
                }
                last = deleted ? null : kv;
            }
        }
    }
}
