package io.cairn.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.store.command.Command;
import io.cairn.store.engine.RowCache;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.MachineCommand;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache of rows saves lookups, and changes nothing else. */
@Tag("thorough")
class RowCacheTest {
    @TempDir
    Path directory;

    private Fixture open(String name, long cacheBytes) throws IOException {
        Fixture fixture =
                new Fixture(directory.resolve(name), new StoreOptions(8 << 20, 4 << 20).withRowCache(cacheBytes));
        fixture.store.use(RowCacheTest::count);
        return fixture;
    }

    /** Adds a byte to a key's value, and returns the old value. A command that begins with '-' deletes its key. */
    private static Bytes count(Bytes command, Transaction transaction) {
        Bytes key = Bytes.utf8(command.text().replace("-", ""));
        Bytes old = Objects.requireNonNullElse(transaction.get(key), Bytes.EMPTY);
        if (key.equals(command)) {
            transaction.put(key, Bytes.utf8(old.text() + "x".repeat(50)));
        } else {
            transaction.delete(key);
        }
        if (old.length() == 150) {
            transaction.put(Bytes.utf8("k0"), Bytes.utf8("rolled back"));
            throw new Rejection("full");
        }
        return old;
    }

    private static Command command(Random random) {
        String log = "l" + random.nextInt(40);
        return switch (random.nextInt(10)) {
            case 0 -> new DeleteLog(log, false);
            case 1 -> new Trim(log, random.nextInt(6));
            case 2 ->
                new Txn(
                        List.of(),
                        List.of(Fixture.append(log, 0, "a"), Fixture.append("l0", random.nextInt(3), "b")),
                        List.of());
            case 3, 4, 5 -> Fixture.append(log, random.nextInt(3), "r");
            default -> new MachineCommand(Bytes.utf8((random.nextInt(4) == 0 ? "-k" : "k") + random.nextInt(60)));
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {16_000, 1 << 20})
    void shouldGiveTheOutcomesAndRowsOfAStoreWithoutIt(long cacheBytes) throws IOException {
        Random random = new Random(cacheBytes);
        try (Fixture cached = open("cached", cacheBytes);
                Fixture plain = open("plain", 0)) {
            for (int entry = 0; entry < 1000; entry++) {
                Command[] commands = Stream.generate(() -> command(random))
                        .limit(1 + random.nextInt(8))
                        .toArray(Command[]::new);
                assertEquals(
                        plain.apply(commands).toString(), cached.apply(commands).toString());
            }
            for (UserDataRows kind : UserDataRows.values()) {
                assertArrayEquals(
                        plain.values(kind).toArray(), cached.values(kind).toArray(), kind.name());
            }
            assertTrue(cached.store.rowLookups() < plain.store.rowLookups());
        }
    }

    /** Returns the lookups in RocksDB of an entry with one command for each of 1,000 names. */
    private static long lookups(Fixture fixture, IntFunction<Command> command) {
        long before = fixture.store.rowLookups();
        fixture.apply(IntStream.range(0, 1000).mapToObj(command).toArray(Command[]::new));
        return fixture.store.rowLookups() - before;
    }

    @Test
    void shouldLookUpEachRowOnceAtMost() throws IOException {
        try (Fixture fixture = open("store", 1 << 20)) {
            for (IntFunction<Command> command : List.<IntFunction<Command>>of(
                    i -> Fixture.append("l" + i, 0, "r"), i -> new MachineCommand(Bytes.utf8("k" + i)))) {
                long first = lookups(fixture, command);
                assertTrue(first >= 1000 && first < 1020, first + " lookups");
                assertEquals(0, lookups(fixture, command));
            }
        }
    }

    @Test
    void shouldTellRowsWithTheSameHashApart() throws IOException {
        List<Bytes> keys = IntStream.range(0, 100)
                .mapToObj(RowCacheTest::withConstantChecksum)
                .toList();
        RowCache cache = new RowCache(1 << 20);
        try (Fixture fixture = open("store", 0);
                PinnedView view = (PinnedView) fixture.store.view()) {
            RowOverlay written = new RowOverlay(cache.over(view.rows()));
            for (Bytes key : keys) {
                assertNull(written.meta().row(key));
                written.meta().put(key, key.unsafeArray());
            }
            cache.follow(written);

            keys.forEach(key -> assertArrayEquals(
                    key.unsafeArray(), cache.over(view.rows()).meta().row(key)));
            assertEquals(keys.size(), cache.misses());
        }
    }

    /** All data that ends with its own CRC has the same CRC. */
    private static Bytes withConstantChecksum(int number) {
        ByteBuffer key = ByteBuffer.allocate(2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(number);
        CRC32C checksum = new CRC32C();
        checksum.update(key.array(), 0, Integer.BYTES);
        return Bytes.unsafeWrap(key.putInt((int) checksum.getValue()).array());
    }

    @Test
    void shouldHoldNoMoreThanItsBudget() throws IOException {
        try (Fixture fixture = open("store", 100_000)) {
            lookups(fixture, i -> Fixture.append("l" + i, 0, "r"));

            assertTrue(lookups(fixture, i -> Fixture.append("l" + i, 0, "r")) >= 1000 - 100_000 / 128);
        }
    }

    @Test
    void shouldKeepTheTablesOfAnAbandonedEntryAwayFromNewerRows() throws IOException {
        Bytes head = UserDataRows.LOG_HEAD.key(Bytes.utf8("l"));
        RowCache cache = new RowCache(1 << 20);
        try (Fixture fixture = open("store", 0);
                PinnedView old = (PinnedView) fixture.store.view()) {
            RowTable abandoned = cache.over(old.rows()).userData();
            cache.follow(new RowOverlay(old.rows()));
            fixture.apply(Fixture.append("l", 0, "r"));
            try (PinnedView now = (PinnedView) fixture.store.view()) {
                assertNull(abandoned.row(head));
                assertNotNull(cache.over(now.rows()).userData().row(head));
                assertNull(abandoned.row(head));
            }
        }
    }
}
