package io.cairn.store.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.Fixture;
import io.cairn.store.Model;
import io.cairn.store.PinnedView;
import io.cairn.store.RandomCommands;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.engine.Scan;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random commands checked against {@link Model}, interleaved with restarts and garbage collection. */
@Tag("thorough")
class ModelTest {
    private static final int STEPS = 2000;

    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 1 << 20);

    @TempDir
    Path directory;

    private record Entry(EntryId entryId, byte[] batch) {}

    private final List<Entry> log = new ArrayList<>();
    private final Model model = new Model();
    private Path live;
    private Store store;

    @Test
    void shouldMatchTheModel() throws Exception {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("ModelTest: -Dcairn.seed=" + seed);
        RandomCommands dice = new RandomCommands(seed);
        live = directory.resolve("store");
        store = Store.open(live, SMALL);
        store.applyConfiguration(new EntryId(1, 1), Fixture.configuration(1));
        for (int step = 0; step < STEPS; step++) {
            String where = "seed " + seed + ", step " + step;
            applyBatch(dice, where);
            compareReads(dice, where);
            if (dice.oneIn(10)) {
                store.tables().collectGarbage(1 + dice.random.nextInt(20));
            }
            if (dice.oneIn(250)) {
                reopen(dice, step, where);
            }
        }
        compareCollected("seed " + seed);
        store.close();
    }

    private void applyBatch(RandomCommands dice, String where) throws Exception {
        List<Command> commands = new ArrayList<>();
        EntryId entryId = new EntryId(1, nextIndex());
        for (int n = dice.random.nextInt(6); n >= 0; n--) {
            commands.add(dice.command(model.revision(), entryId.index()));
        }
        long sequence = log.size() + 1;
        Entry entry = new Entry(
                entryId,
                BatchCodec.encode(new Batch(
                        1, 1, 5, sequence, commands.stream().map(Envelope::of).toList())));
        log.add(entry);
        List<Outcome> expected =
                commands.stream().map(c -> model.execute(c, entryId)).toList();
        BatchResult applied = store.apply(entry.entryId(), BatchCodec.decode(entry.batch()));
        assertEquals(new BatchResult.Executed(expected), applied, () -> where + ": " + commands);
        if (dice.oneIn(5)) {
            Entry copy = log.get(dice.random.nextInt(log.size()));
            EntryId next = new EntryId(1, entry.entryId().index() + 1);
            assertEquals(
                    new BatchResult.Skipped(BatchResult.SkipReason.DUPLICATE),
                    store.apply(next, BatchCodec.decode(copy.batch())),
                    where);
        }
    }

    /** Every second index is reserved for a duplicate of an earlier batch. */
    private long nextIndex() {
        return 2 + 2L * log.size();
    }

    private void compareReads(RandomCommands dice, String where) {
        try (View view = store.view()) {
            assertEquals(model.revision(), view.revision(), where);
            assertEquals(model.compacted, view.compactedRevision(), where);
            Range range = dice.query(model.revision());
            assertEquals(model.read(range), view.range(range), () -> where + ": " + range);
            compareCursors(((PinnedView) view).keys(), range, where);
            compareLeases(view, where);
            if (dice.oneIn(10)) {
                long at = Math.max(Math.max(1, model.compacted), model.revision() - dice.random.nextInt(20));
                HashResult expected = new HashResult.Hash(model.hash(at), at, model.compacted);
                assertEquals(expected, view.hash(at), where);
            }
        }
    }

    /**
     * Compares the two cursor types with each other. The one that the store chose was already compared with the model.
     */
    private static void compareCursors(KeyRows rows, Range range, String where) {
        long at = range.revision();
        if (at > 0 && at >= rows.compactedRevision() && at <= rows.revision()) {
            KeyState.Cursor recent = RecentCursor.open(rows, range.range(), at, changes -> true);
            if (recent != null) {
                assertEquals(read(recent), read(new HistoricalCursor(rows, range.range(), at)), where);
            }
        }
    }

    private static List<KeyValue> read(KeyState.Cursor cursor) {
        try (cursor) {
            List<KeyValue> kvs = new ArrayList<>();
            while (cursor.next()) {
                kvs.add(cursor.keyValue());
            }
            return kvs;
        }
    }

    private void compareLeases(View view, String where) {
        List<Lease> expected = new ArrayList<>(model.leases.values());
        expected.sort((a, b) -> Long.compareUnsigned(a.id(), b.id()));
        assertEquals(expected, view.leases(), where);
        for (Lease lease : expected) {
            assertEquals(lease, view.lease(lease.id()), where);
            assertEquals(model.keysOf(lease.id()), view.leaseKeys(lease.id()), where);
        }
        assertNull(view.lease(9), where);
        assertEquals(List.of(), view.leaseKeys(9), where);
    }

    /** Reopens from the live store or an older checkpoint, then replays part of the log. */
    private void reopen(RandomCommands dice, int step, String where) throws Exception {
        int from = Math.max(0, log.size() - 40);
        if (dice.oneIn(2)) {
            store.close();
            store = Store.open(live, SMALL);
        } else {
            replaceByCheckpoint(dice, step, where);
        }
        for (Entry entry : log.subList(from, log.size())) {
            store.apply(entry.entryId(), BatchCodec.decode(entry.batch()));
        }
        assertEquals(
                new HashResult.Hash(model.hash(model.revision()), model.revision(), model.compacted),
                hashOf(store),
                where);
    }

    private void replaceByCheckpoint(RandomCommands dice, int step, String where) throws Exception {
        Path checkpoint = directory.resolve("checkpoint-" + step);
        store.writeCheckpoint(checkpoint);
        assertEquals(store.lastEntry(), Inspection.of(checkpoint).state().lastEntry(), where);
        for (int n = dice.random.nextInt(20); n > 0; n--) {
            applyBatch(dice, where);
        }
        store.close();
        live = directory.resolve("store-" + step);
        store = Store.open(live, SMALL);
        assertTrue(store.install(checkpoint), where);
    }

    private static HashResult hashOf(Store store) {
        try (View view = store.view()) {
            return view.hash(0);
        }
    }

    private void compareCollected(String where) throws IOException {
        int calls = 0;
        while (store.tables().collectGarbage(50) > 0) {
            assertTrue(++calls <= model.history.size(), where);
        }
        // Apply an empty batch, because views show the garbage collection only after the next entry.
        store.apply(new EntryId(1, nextIndex()), new Batch(1, 1, 5, log.size() + 1, List.of()));
        List<Model.Row> expected = model.collected();
        try (PinnedView view = (PinnedView) store.view();
                Scan history = view.keys().scan(Family.HISTORY, null);
                Scan index = view.keys().scan(Family.INDEX, null)) {
            boolean more = history.seek(new byte[0]);
            for (Model.Row row : expected) {
                assertTrue(more, where);
                assertArrayEquals(Model.bucketKey(row), history.key(), where);
                assertArrayEquals(row.value(), history.value(), where);
                more = history.next();
            }
            assertTrue(!more, where);
            long indexed = 0;
            for (boolean next = index.seek(new byte[0]); next; next = index.next()) {
                indexed++;
            }
            assertEquals(expected.size(), indexed, where);
        }
    }
}
