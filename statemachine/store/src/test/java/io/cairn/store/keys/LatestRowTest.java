package io.cairn.store.keys;

import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.engine.Database;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.Family;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class LatestRowTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final String LARGE = "x".repeat(LatestRow.COPIED_BYTES_MAX + 1);

    @TempDir
    Path directory;

    @Test
    void shouldWriteReferencesOnlyToLargeValuesAndKeepTheirBytes() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(put("k", LARGE));

            fixture.apply(new Txn(List.of(), List.of(put("other", ""), put("k", LARGE)), List.of()));
            assertArrayEquals(new byte[] {0, 3, 1, 2, 2, 0}, latestRow(fixture));

            fixture.apply(put("k", LARGE.substring(1)));
            assertArrayEquals(KeyValueRow.encode(fixture.all().get(0)), latestRow(fixture));
        }
    }

    /** The test deletes the stored values, so any read that loads a value fails. */
    @Test
    void shouldLoadAValueOnlyIfItIsRequested() throws Exception {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.apply(put("a", LARGE), put("b", LARGE), put("c", LARGE), put("k", LARGE));
            List<KeyValue> keys =
                    fixture.all().stream().map(KeyValue::withoutValue).toList();
            deleteHistory(fixture);

            assertThrows(FaultException.class, fixture::all);
            assertEquals(keys, keysOnly(fixture, KeyRange.all()));
            assertEquals(keys.subList(3, 4), keysOnly(fixture, KeyRange.single(KEY)));
            Txn update = new Txn(
                    List.of(isFirstVersion(KeyRange.all()), isFirstVersion(KeyRange.single(KEY))),
                    List.of(put("k", "v")),
                    List.of());
            assertTrue(((Outcome.Txn) fixture.applyOne(update)).succeeded());
            assertEquals(1, ((Outcome.Deleted) fixture.applyOne(Fixture.delete("a"))).deleted());
            assertEquals(3, ((Outcome.Deleted) fixture.applyOne(new DeleteRange(KeyRange.all(), false))).deleted());
        }
    }

    private static Compare isFirstVersion(KeyRange keys) {
        return new Compare(keys, Compare.Result.EQUAL, Compare.Target.VERSION, 1, Bytes.EMPTY);
    }

    private static List<KeyValue> keysOnly(Fixture fixture, KeyRange keys) {
        Range range = new Range(keys, 0, 0, Range.Order.NONE, Range.Target.KEY, true, false, 0, 0, 0, 0);
        return ((Outcome.Range) fixture.range(range)).kvs();
    }

    private static void deleteHistory(Fixture fixture) throws RocksDBException {
        try (PinnedView view = (PinnedView) fixture.store.view()) {
            Database database = view.database();
            database.rocks().deleteRange(database.handle(Family.HISTORY), new byte[] {0}, new byte[] {1});
        }
        fixture.apply();
    }

    private static byte[] latestRow(Fixture fixture) {
        try (PinnedView view = (PinnedView) fixture.store.view()) {
            return view.rows().read(Family.LATEST, KEY.unsafeArray());
        }
    }
}
