package io.cairn.store.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.engine.Spans.Span;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares scans and counts with a model that is a set of numbers. The runs of keys are long enough to use
 * {@link ScanHints}. Each number represents both a leased key and a key of the state machine. The test also reads old
 * views while later entries are applied.
 */
@Tag("thorough")
class ScanHintsModelTest {
    private static final int STEPS = Integer.getInteger("cairn.steps", 100);
    private static final int NUMBERS = 3000;
    private static final int RUN_MAX = 400;
    private static final int VIEWS = 4;
    private static final long LEASE = 5;

    /** The command "+KEY" puts a key, and "-KEY" deletes it. */
    private static final StateMachine MACHINE = (command, transaction) -> {
        Bytes key = Bytes.utf8(command.text().substring(1));
        if (command.text().startsWith("+")) {
            transaction.put(key, key);
        } else {
            transaction.delete(key);
        }
        return Bytes.EMPTY;
    };

    private final long seed = Long.getLong("cairn.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final BitSet live = new BitSet();

    /** The live numbers at each revision since the last compaction. */
    private final NavigableMap<Long, BitSet> past = new TreeMap<>();

    private final List<Pinned> views = new ArrayList<>();

    @TempDir
    Path directory;

    private Path files;
    private Fixture fixture;

    private record Pinned(PinnedView view, NavigableMap<Long, BitSet> past) {}

    @AfterEach
    void close() {
        views.forEach(pinned -> pinned.view().close());
        views.clear();
        fixture.close();
    }

    @Test
    void shouldReadWhatTheModelHas() throws IOException {
        System.out.println("ScanHintsModelTest: -Dcairn.seed=" + seed);
        open(directory.resolve("first"));
        fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(MACHINE)), new LeaseGrant(LEASE, 60));
        change(0, NUMBERS, 1);
        for (int step = 0; step < STEPS; step++) {
            pin();
            Pinned old = views.get(random.nextInt(views.size()));
            Random readers = new Random(random.nextLong());
            CompletableFuture<Void> reading = CompletableFuture.runAsync(() -> read(old, readers));
            try {
                write();
            } finally {
                reading.join();
            }
            maintain(step);
            pin();
            read(views.get(views.size() - 1), random);
        }
    }

    /**
     * A log's head row sorts right after the state machine's keys, so it falls into the gap that their deletion leaves.
     */
    @Test
    void shouldReadALogThatBeginsInAGap() throws IOException {
        open(directory);
        fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(MACHINE)), new LeaseGrant(LEASE, 60));
        change(0, RUN_MAX, 1);
        change(0, RUN_MAX, 0);
        fixture.apply(Fixture.append("log", 0, "record"));
        assertEquals(1, fixture.read("log", 1).size());
        pin();
        assertGapsAreEmpty(views.get(0).view());
    }

    private void open(Path store) throws IOException {
        files = store;
        fixture = new Fixture(store);
        fixture.store.use(MACHINE);
    }

    private void pin() {
        past.put(fixture.store.status().revision(), (BitSet) live.clone());
        views.add(new Pinned((PinnedView) fixture.store.view(), new TreeMap<>(past)));
        if (views.size() > VIEWS) {
            views.remove(random.nextInt(VIEWS)).view().close();
        }
    }

    private void write() {
        for (int entries = 1 + random.nextInt(3); entries > 0; entries--) {
            int from = random.nextInt(NUMBERS);
            int to = Math.min(NUMBERS, from + 1 + random.nextInt(RUN_MAX));
            change(from, to, new double[] {0, 0, 0.02, 0.5, 1}[random.nextInt(5)]);
        }
    }

    /**
     * Applies one entry that leaves this fraction of the range's numbers live, and checks a count within that entry.
     */
    private void change(int from, int to, double share) {
        List<Command> commands = new ArrayList<>();
        if (share < 0.5 || random.nextBoolean()) {
            commands.add(new DeleteRange(new KeyRange(key(from), key(to)), false));
        }
        for (int number = from; number < to; number++) {
            boolean wanted = random.nextDouble() < share;
            if (wanted || live.get(number)) {
                commands.add(wanted ? put(number) : Fixture.delete(key(number).text()));
                commands.add(
                        new Submit(Bytes.utf8((wanted ? "+" : "-") + key(number).text())));
            }
            live.set(number, wanted);
        }
        Operation wrongPosition = Fixture.append("log", 9, "record");
        commands.add(txn(put(random.nextInt(NUMBERS)), wrongPosition));
        commands.add(txn(range(KeyRange.all(), 1, 0)));
        List<Outcome> outcomes = fixture.apply(commands.toArray(Command[]::new));
        assertInstanceOf(Outcome.WrongPosition.class, outcomes.get(outcomes.size() - 2));
        Outcome.Txn counted = (Outcome.Txn) outcomes.get(outcomes.size() - 1);
        assertEquals(live.cardinality(), ((Outcome.Range) counted.outcomes().get(0)).count());
    }

    private void maintain(int step) throws IOException {
        int choice = random.nextInt(100);
        if (choice < 8) {
            long revision = past.lastKey();
            past.headMap(revision).clear();
            fixture.apply(new Compact(revision));
        } else if (choice < 40) {
            fixture.store.tables().collectGarbage(2000);
        } else if (choice == 40) {
            close();
            open(files);
        } else if (choice == 41) {
            install(directory.resolve("install" + step));
        }
    }

    /** Another peer applies more entries, and this one gets its files. */
    private void install(Path scratch) throws IOException {
        Fixture behind = fixture;
        Path own = files;
        Path checkpoint = Path.of(scratch + "-before");
        behind.store.writeCheckpoint(checkpoint);
        StoreSeeder.link(checkpoint, scratch);
        open(scratch);
        write();
        Path ahead = Path.of(scratch + "-after");
        fixture.store.writeCheckpoint(ahead);
        fixture.close();
        assertTrue(behind.store.install(ahead));
        behind.index = fixture.index;
        behind.sequence = fixture.sequence;
        fixture = behind;
        files = own;
    }

    private static void read(Pinned pinned, Random random) {
        PinnedView view = pinned.view();
        BitSet now = pinned.past().lastEntry().getValue();
        int from = random.nextInt(NUMBERS);
        int to = from + random.nextInt(NUMBERS);
        KeyRange keys = new KeyRange(key(from), to >= NUMBERS ? null : key(to));

        List<Long> revisions = List.copyOf(pinned.past().keySet());
        for (long revision : List.of(view.revision(), revisions.get(random.nextInt(revisions.size())))) {
            List<Bytes> expected = keys(pinned.past().get(revision), keys);
            int limit = 1 + random.nextInt(RUN_MAX);
            Outcome.Range found = (Outcome.Range) view.range(range(keys, limit, revision));
            assertEquals(expected.size(), found.count());
            assertEquals(
                    expected.stream().limit(limit).toList(),
                    found.kvs().stream().map(KeyValue::key).toList());
        }

        List<Bytes> own = new ArrayList<>();
        view.machineKeys().scan(keys, (key, value) -> own.add(key));
        assertEquals(keys(now, keys), own);
        List<Bytes> attached = new ArrayList<>();
        view.leaseKeys(LEASE, attached::add);
        assertEquals(keys(now, KeyRange.all()), attached);
        assertGapsAreEmpty(view);
        if (random.nextInt(10) == 0) {
            view.countAhead();
        }
    }

    private static void assertGapsAreEmpty(PinnedView view) {
        for (Family family : ScanHints.FAMILIES) {
            for (Span gap : view.pin().hints().gaps(family).spans().all()) {
                try (RowIterator rows = view.pin().iterator(family, gap.end(), RowIterator.UNLIMITED)) {
                    assertFalse(rows.seek(gap.start().unsafeArray()), () -> family + " has a row in " + gap);
                }
            }
        }
    }

    private static List<Bytes> keys(BitSet numbers, KeyRange range) {
        return numbers.stream()
                .mapToObj(ScanHintsModelTest::key)
                .filter(range::contains)
                .toList();
    }

    private static Bytes key(int number) {
        return Bytes.utf8(Integer.toString(10_000 + number));
    }

    private static Put put(int number) {
        return new Put(key(number), Bytes.EMPTY, LEASE, false, false, false);
    }

    private static Txn txn(Operation... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    private static Range range(KeyRange keys, int limit, long revision) {
        return new Range(keys, limit, revision, Range.Order.NONE, Range.Target.KEY, false, false, 0, 0, 0, 0);
    }
}
