package io.cairn.store.offline;

import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.store.Fixture;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.SetMaintenance;
import io.cairn.store.engine.Database;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Restore;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.StoredState;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeding a new cluster with existing data. */
class StoreSeederTest {
    private static final Restore RESTORE = new Restore(5, 2, 102, 1000);
    private static final StoreSeeder.NewCluster BEGINNING =
            new StoreSeeder.NewCluster(List.of(), Fixture.configuration(7), RESTORE, true);

    /** An upper bound on the file numbers that RocksDB uses in this test's small store. */
    private static final int TABLES = 100;

    @TempDir
    Path directory;

    private Path store() throws IOException {
        Path store = directory.resolve("store");
        try (Fixture fixture = new Fixture(store)) {
            fixture.apply(put("k", "v"));
        }
        return store;
    }

    @Test
    void shouldBeginInTheFirstTermWithUnusedRevisions() throws Exception {
        Path store = store();
        StoredState state = StoreSeeder.initialize(store, BEGINNING);
        assertEquals(new StoredState(new EntryId(1, 2), 102, 102), state);
        assertEquals(state, Inspection.of(Inspection.live(store)).state());
    }

    @Test
    void shouldDropTheMarksOfSparesAndMaintenance() throws Exception {
        Path store = directory.resolve("store");
        try (Fixture fixture = new Fixture(store)) {
            fixture.apply(new SetMaintenance(Fixture.ORIGIN, true));
            assertNotEquals(SpareTable.NONE, fixture.store.cluster().spareTable());
        }

        StoreSeeder.initialize(
                store, new StoreSeeder.NewCluster(List.of(), Fixture.configuration(Fixture.ORIGIN), RESTORE, true));

        try (Store opened = Store.open(store, StoreOptions.DEFAULTS)) {
            assertEquals(SpareTable.NONE, opened.cluster().spareTable());
        }
    }

    @Test
    @Tag("thorough")
    void shouldRememberTheLatestRestoresNewestFirst() throws Exception {
        Path store = store();
        List<Restore> all = new ArrayList<>();
        for (int i = 1; i <= 33; i++) {
            all.add(0, new Restore(i, i, 100 + i, i));
            StoreSeeder.initialize(
                    store, new StoreSeeder.NewCluster(List.of(), Fixture.configuration(7), all.get(0), true));
        }

        try (Store opened = Store.open(store, StoreOptions.DEFAULTS);
                View view = opened.view()) {
            assertEquals(all.subList(0, 32), view.lineage());
        }
    }

    /** RocksDB flushes on close at the latest, but does not report a failure then. */
    @Test
    void shouldReportAFailedWrite() throws Exception {
        Path live = Inspection.live(store());
        StoredState before = Inspection.of(live).state();
        Database database = Database.open(live, StoreOptions.DEFAULTS, false);
        try {
            for (int number = 1; number <= TABLES; number++) {
                Path table = live.resolve(String.format("%06d.sst", number));
                if (!Files.exists(table)) {
                    // Block the table's name with a directory, because RocksDB would delete a regular file as obsolete.
                    Files.createDirectory(table);
                }
            }
            assertThrows(IOException.class, () -> StoreSeeder.initialize(database, live, BEGINNING));
        } finally {
            database.release();
        }
        assertEquals(before, Inspection.of(live).state(), "it was not written indeed");
    }
}
