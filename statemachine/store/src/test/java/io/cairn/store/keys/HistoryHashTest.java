package io.cairn.store.keys;

import static io.cairn.store.Fixture.delete;
import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.model.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expected hashes come from {@code endpoint hashkv --rev} on etcd 3.4.23 after the same commands. */
class HistoryHashTest {
    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void write() throws Exception {
        fixture = new Fixture(directory);
        fixture.apply(put("a", "v1"));
        fixture.apply(new Txn(List.of(), List.of(put("a", "v2"), put("b", "")), List.of()));
        fixture.apply(delete("b"));
        fixture.apply(put("c", "hello world"));
        fixture.apply(new DeleteRange(KeyRange.all(), false));
        fixture.apply(put("b", "again"));
    }

    @Test
    void shouldHashAsEtcd() {
        assertEquals(836795927L, fixture.hash(3));
        assertEquals(657987119L, fixture.hash(4));
        assertEquals(3693172498L, fixture.hash(5));
        assertEquals(3005642504L, fixture.hash(0));
        fixture.close();
    }

    @Test
    void shouldHashAsEtcdBeforeAndAfterGarbageCollection() {
        fixture.apply(new Compact(4));
        for (int collected = 0; collected < 2; collected++) {
            assertEquals(1605144833L, fixture.hash(0));
            assertEquals(444045775L, fixture.hash(5));
            fixture.store.tables().collectGarbage(100);
            fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(Fixture.ORIGIN));
        }
        assertTrue(fixture.compactedAndCollected(6) > 0);
        assertEquals(121220959L, fixture.hash(0));
        assertEquals(121220959L, fixture.hash(7));
        fixture.close();
    }

    /** In this case etcd hashes rows that it has not garbage-collected yet, so its members may disagree. */
    @Test
    void shouldHashTheSameBeforeAndAfterGarbageCollectionWhenNothingIsLive() {
        fixture.apply(new Compact(4));
        long hash = fixture.hash(6);
        while (fixture.store.tables().collectGarbage(1) > 0) {
            assertEquals(hash, fixture.hash(6));
        }
        fixture.apply(put("z", "shows what was collected"));
        assertEquals(hash, fixture.hash(6));
        fixture.close();
    }

    /** The hash still covers the keys that were live at the compacted revision and were deleted afterwards. */
    @Test
    void shouldHashAsEtcdWhenNothingIsLive() {
        fixture.apply(new Compact(4));
        assertEquals(2662995071L, fixture.hash(6));
        fixture.close();
    }

    @Test
    void shouldHashNothingBelowRevisionZeroAsEtcd() {
        assertEquals(1084519789L, fixture.hash(-1));
        fixture.apply(new Compact(4));
        assertEquals(1084519789L, fixture.hash(-5));
        fixture.close();
    }

    @Test
    void shouldRejectRevisionsOutsideTheWindow() {
        fixture.apply(new Compact(4));
        try (View view = fixture.store.view()) {
            assertEquals(new HashResult.Rejected(Outcome.Reason.COMPACTED), view.hash(3));
            assertEquals(new HashResult.Rejected(Outcome.Reason.FUTURE_REVISION), view.hash(8));
            assertEquals(4, ((HashResult.Hash) view.hash(4)).revision());
        }
        fixture.close();
    }
}
