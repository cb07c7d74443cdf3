package io.cairn.store.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.Fixture;
import io.cairn.store.Model;
import io.cairn.store.RandomCommands;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Event;
import io.cairn.store.model.Events;
import io.cairn.store.model.KeyValue;
import io.cairn.store.rocksdb.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the events of a store with those of {@link Model}, across compactions, garbage collection and snapshot
 * installs.
 */
@Tag("thorough")
class EventsModelTest {
    private static final int STEPS = 1500;
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 1 << 20);

    @TempDir
    Path directory;

    private final Model model = new Model();
    private Store store;
    private long sequence;
    private boolean collected = true;

    @Test
    void shouldReturnTheEventsOfTheModel() throws Exception {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("EventsModelTest: -Dcairn.seed=" + seed);
        RandomCommands dice = new RandomCommands(seed);
        store = Store.open(directory.resolve("store"), SMALL);
        store.applyConfiguration(new EntryId(1, 1), Fixture.configuration(1));
        for (int step = 0; step < STEPS; step++) {
            String where = "seed " + seed + ", step " + step;
            applyBatch(dice);
            compare(dice, where);
            if (dice.oneIn(10)) {
                collect(dice);
            }
            if (dice.oneIn(200)) {
                replaceByCheckpoint(dice, step, where);
            }
        }
        store.close();
    }

    private void applyBatch(RandomCommands dice) {
        List<Command> commands = new ArrayList<>();
        sequence++;
        EntryId entryId = new EntryId(1, 1 + sequence);
        for (int n = dice.random.nextInt(6); n >= 0; n--) {
            commands.add(dice.command(model.revision(), entryId.index()));
        }
        long compacted = model.compacted;
        store.apply(
                entryId,
                new Batch(1, 1, 5, sequence, commands.stream().map(Envelope::of).toList()));
        commands.forEach(command -> model.execute(command, entryId));
        collected &= compacted == model.compacted;
    }

    private void collect(RandomCommands dice) {
        boolean done = false;
        for (int n = dice.random.nextInt(4); n >= 0 && !done; n--) {
            done = store.tables().collectGarbage(1 + dice.random.nextInt(20)) == 0;
        }
        // Apply an empty batch, because views show the garbage collection only after the next entry.
        sequence++;
        store.apply(new EntryId(1, 1 + sequence), new Batch(1, 1, 5, sequence, List.of()));
        collected |= done;
    }

    /**
     * Installs another peer's files. The history must match regardless of either side's garbage collection progress.
     */
    private void replaceByCheckpoint(RandomCommands dice, int step, String where) throws Exception {
        Path checkpoint = directory.resolve("checkpoint-" + step);
        store.writeCheckpoint(checkpoint);
        store.close();
        store = Store.open(directory.resolve("store-" + step), SMALL);
        assertTrue(store.install(checkpoint), where);
        compare(dice, where);
    }

    private void compare(RandomCommands dice, String where) {
        long from = Math.max(0, model.revision() - dice.random.nextInt(60) + 3);
        long to = dice.oneIn(2) ? Long.MAX_VALUE : from + dice.random.nextInt(40);
        Events.Limits limits = new Events.Limits(1 + dice.random.nextInt(20), dice.random.nextInt(2000));
        try (View view = store.view()) {
            String what = where + ", from " + from + " to " + to + " of " + view.revision() + ", " + limits;
            Events events = view.events(from, to, limits);
            if (events instanceof Events.Compacted compacted) {
                assertEquals(model.compacted, compacted.revision(), what);
                assertTrue(from < model.compacted, what);
                return;
            }
            assertTrue(from >= model.compacted || !collected, what);
            Events.Page page = (Events.Page) events;
            compare(page, from, Math.min(to, model.revision()), limits, what);
            page.events().forEach(event -> comparePrevious(view, event, what));
        }
    }

    private void compare(Events.Page page, long from, long last, Events.Limits limits, String what) {
        assertTrue(page.next() > last || page.events().size() >= 1, what);
        assertTrue(page.next() <= Math.max(from, last + 1), what);
        List<Model.Row> expected = new ArrayList<>(model.history);
        expected.removeIf(row -> row.main() < from || row.main() >= page.next());
        List<Model.Row> left = model.collected();
        List<String> survivors = expected.stream()
                .filter(left::contains)
                .map(EventsModelTest::text)
                .toList();
        List<String> all = expected.stream().map(EventsModelTest::text).toList();
        List<String> told = page.events().stream().map(EventsModelTest::text).toList();
        if (from != model.compacted) {
            assertEquals(all, told, what);
        } else {
            assertTrue(told.equals(all) || told.equals(survivors), () -> what + ": " + told + " of " + all);
        }
        long revisions =
                page.events().stream().mapToLong(Event::revision).distinct().count();
        assertTrue(revisions <= limits.revisions(), what);
    }

    private static String text(Model.Row row) {
        return row.main() + (row.tombstone() ? " del " : " put ") + row.key() + " " + row.value().length;
    }

    private static String text(Event event) {
        byte[] row = event.deleted() ? KeyValueRow.encodeTombstone(event.key()) : KeyValueRow.encode(event.kv());
        return event.revision() + (event.deleted() ? " del " : " put ") + event.key() + " " + row.length;
    }

    private void comparePrevious(View view, Event event, String what) {
        KeyValue previous = view.previous(event);
        KeyValue expected = model.states.get((int) event.revision() - 1).get(event.key());
        if (event.isCreation()) {
            assertNull(previous, what);
        } else if (previous != null || event.revision() - 1 >= model.compacted) {
            assertEquals(expected, previous, () -> what + ": " + event);
        }
    }
}
