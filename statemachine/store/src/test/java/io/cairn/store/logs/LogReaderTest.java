package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReaderTest {
    private static final List<String> NAMES = List.of("a", "ab", "a/1", "a/2", "b");
    private static final List<LogSelector> SELECTORS = List.of(
            LogSelector.prefix(""),
            LogSelector.prefix("a/"),
            LogSelector.prefix("a"),
            LogSelector.log("a"),
            LogSelector.log("b"));

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("old"));
        fixture.timeMillis = 1000;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /** The records that exist, in the order of their appends. Each value is unique. */
    private final List<Stored> model = new ArrayList<>();

    private final List<Reader> readers = new ArrayList<>();
    private long values;

    private record Stored(String log, long position, long timeMillis, String value) {
        static Stored of(LogRecord record) {
            return new Stored(
                    record.log(),
                    record.position(),
                    record.timeMillis(),
                    record.value().text());
        }
    }

    /** A reader that must either receive exactly the expected records or fail with a gap error. */
    private static final class Reader {
        final LogSelector logs;
        final Deque<Stored> due;
        Bookmark bookmark;
        boolean mustStop;

        /**
         * Whether the reader may stop at a gap. This is allowed if a log lost records before the reader began, and that
         * log has since been deleted.
         */
        boolean mayStop;

        Reader(LogSelector logs, List<Stored> due, Bookmark bookmark) {
            this.logs = logs;
            this.due = new ArrayDeque<>(due);
            this.bookmark = bookmark;
        }
    }

    @Test
    @Tag("thorough")
    void shouldGetEveryRecordInTheOrderOfCommitsOrAGap() {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("-Dcairn.seed=" + seed);
        Random random = new Random(seed);
        int gaps = 0;
        for (int step = 0; step < 2000; step++) {
            fixture.timeMillis += random.nextInt(3);
            write(NAMES.get(random.nextInt(NAMES.size())), random);
            try (View view = fixture.store.view()) {
                if (readers.size() < 8) {
                    readers.add(begin(view.logs(), SELECTORS.get(random.nextInt(SELECTORS.size())), random));
                }
                Reader reader = readers.get(random.nextInt(readers.size()));
                if (!read(
                        view.logs().reader(reader.logs), reader, 1 + random.nextInt(random.nextBoolean() ? 4 : 3000))) {
                    readers.remove(reader);
                    gaps++;
                }
            }
        }
        assertTrue(gaps > 10, gaps + " gaps");
    }

    private void write(String log, Random random) {
        LogInfo info = fixture.log(log);
        int kind = random.nextInt(30);
        if (kind == 0 && info.next() > 1) {
            fixture.apply(new DeleteLog(log, false));
            remove(stored -> stored.log.equals(log));
            for (Reader reader : readers) {
                reader.mustStop |= reader.logs.equals(LogSelector.log(log));
                reader.mayStop |= reader.logs.matches(log) && info.first() == info.next();
            }
        } else if (kind <= 2) {
            long before = random.nextLong(info.next() + 1);
            fixture.apply(new Trim(log, before));
            remove(stored -> stored.log.equals(log) && stored.position < before);
        } else {
            String[] records = new String[1 + random.nextInt(random.nextInt(40) == 0 ? 2500 : 4)];
            for (int i = 0; i < records.length; i++) {
                Stored stored = new Stored(log, info.next() + i, fixture.timeMillis, Long.toString(++values));
                records[i] = stored.value;
                model.add(stored);
                readers.stream().filter(reader -> reader.logs.matches(log)).forEach(reader -> reader.due.add(stored));
            }
            fixture.apply(Fixture.append(log, 0, records));
        }
    }

    private void remove(Predicate<Stored> removed) {
        model.removeIf(removed);
        readers.forEach(reader -> reader.mustStop |= reader.due.stream().anyMatch(removed));
    }

    private Reader begin(LogView view, LogSelector logs, Random random) {
        List<Stored> due =
                model.stream().filter(stored -> logs.matches(stored.log)).toList();
        ReadStart start = ReadStart.OLDEST;
        if (random.nextBoolean()) {
            int last = random.nextInt(due.size() + 3);
            start = new ReadStart.Last(last);
            due = due.subList(Math.max(0, due.size() - last), due.size());
        } else if (random.nextBoolean()) {
            long since = fixture.timeMillis + 1 - random.nextInt(60);
            start = new ReadStart.Time(since, true);
            due = due.stream().filter(stored -> stored.timeMillis >= since).toList();
        }
        Bookmark bookmark = view.reader(logs).seek(start, () -> {});
        assertEquals(
                due.size(),
                view.reader(logs).backlog(bookmark.after(), Integer.MAX_VALUE).records(),
                start + " of " + logs);
        return new Reader(logs, due, bookmark);
    }

    /** Returns false if the reader has stopped at a gap. */
    private static boolean read(LogReader source, Reader reader, int limit) {
        List<Stored> page = new ArrayList<>();
        try {
            reader.bookmark =
                    source.read(reader.bookmark, record -> page.size() < limit && page.add(Stored.of(record)));
        } catch (GapException e) {
            assertTrue(reader.mustStop || reader.mayStop, e.getMessage());
            return false;
        }
        assertFalse(reader.mustStop, "a reader of " + reader.logs + " has passed over removed records");
        assertEquals(Math.min(limit, reader.due.size()), page.size());
        page.forEach(stored -> assertEquals(reader.due.remove(), stored));
        return true;
    }

    @Test
    void shouldDoABoundedAmountOfWorkForAQuietPrefix() {
        for (int entry = 0; entry < 10; entry++) {
            fixture.apply(
                    Collections.nCopies(1000, Fixture.append("busy", 0, "x")).toArray(Command[]::new));
        }
        fixture.apply(Fixture.append("quiet", 0, "found"));
        List<String> found = new ArrayList<>();
        try (View view = fixture.store.view()) {
            LogReader reader = view.logs().reader(LogSelector.prefix("q"));
            Bookmark halfway = reader.read(
                    reader.seek(ReadStart.OLDEST, () -> {}),
                    record -> found.add(record.value().text()));
            assertTrue(found.isEmpty() && halfway.after() > 0 && halfway.after() < reader.end(), halfway.toString());
            assertEquals(
                    reader.end(),
                    reader.read(halfway, record -> found.add(record.value().text()))
                            .after());
        }
        assertEquals(List.of("found"), found);
    }

    /** A peer counts the backlog of every cursor for its metrics, and most cursors may be idle. */
    @Test
    void shouldCountTheBacklogOfAQuietPrefixWithoutScanningTheOtherAppends() {
        fixture.apply(Fixture.append("quiet", 0, "first"));
        for (int entry = 0; entry < 10; entry++) {
            fixture.apply(
                    Collections.nCopies(1000, Fixture.append("busy", 0, "x")).toArray(Command[]::new));
        }
        fixture.apply(Fixture.append("quiet", 0, "second"));

        AtomicLong rows = new AtomicLong();
        LogReader.Backlog backlog = fixture.readUserData(table -> new LogView(() -> new CountedTable(table, rows))
                .reader(LogSelector.prefix("q"))
                .backlog(0, Integer.MAX_VALUE));
        assertEquals(2, backlog.records());
        assertEquals(10_002, backlog.through());
        assertTrue(rows.get() < 200, rows + " rows");
    }

    @Test
    void shouldCountEachRecordInTheBacklogOfExactlyOneShard() {
        Random random = new Random(1);
        long records = 0;
        for (int entry = 0; entry < 10; entry++) {
            List<Command> appends = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                boolean isCounted = random.nextInt(entry % 2 == 0 ? 3 : 500) == 0;
                records += isCounted ? 2 : 0;
                appends.add(Fixture.append(isCounted ? "a/" + random.nextInt(20) : "b", 0, "x", "y"));
            }
            fixture.apply(appends.toArray(Command[]::new));
        }
        try (View view = fixture.store.view()) {
            for (int shards : List.of(1, 4, 64)) {
                long counted = IntStream.range(0, shards)
                        .mapToObj(index -> LogSelector.prefix("a/").with(new Shard(index, shards)))
                        .mapToLong(logs -> view.logs()
                                .reader(logs)
                                .backlog(0, Integer.MAX_VALUE)
                                .records())
                        .sum();
                assertEquals(records, counted, shards + " shards");
            }
        }
    }

    private record CountedTable(RowTable table, AtomicLong rows) implements RowTable {
        @Override
        public byte[] row(Bytes key) {
            rows.incrementAndGet();
            return table.row(key);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            table.scan(range, (key, row) -> {
                rows.incrementAndGet();
                return visitor.test(key, row);
            });
        }
    }

    @Test
    @Tag("slow")
    void shouldRememberABoundedNumberOfDeletionsButNotFailACursorForThem() {
        CursorId cursor = new CursorId(LogSelector.prefix("a"), "c");
        fixture.apply(Fixture.append("a", 0, "x"), new AcquireCursor(cursor, OptionalLong.empty()));
        Command life = new Txn(List.of(), List.of(Fixture.append("b", 1, "x"), new DeleteLog("b", false)), List.of());
        for (int deleted = 0; deleted <= Removals.DELETIONS_MAX; deleted += 500) {
            fixture.apply(Collections.nCopies(500, life).toArray(Command[]::new));
        }

        assertEquals(Removals.DELETIONS_MAX, fixture.rows(UserDataRows.LOG_DELETION));
        assertInstanceOf(Outcome.Cursor.class, fixture.applyOne(new AcquireCursor(cursor, OptionalLong.empty())));
        try (View view = fixture.store.view()) {
            LogReader reader = view.logs().reader(cursor.logs());
            assertEquals(
                    LogGap.Kind.FORGOTTEN,
                    assertThrows(GapException.class, () -> reader.read(new Bookmark(1, 1), record -> true))
                            .gap()
                            .kind());
        }
    }

    @Test
    @Tag("thorough")
    void shouldNotScanAllOtherAppendsForAPrefixWithFewLogs() {
        for (String record : List.of("first", "second")) {
            for (int entry = 0; entry < 30; entry++) {
                fixture.apply(Stream.generate(() -> Fixture.append("b", 0, ""))
                        .limit(1000)
                        .toArray(Command[]::new));
            }
            fixture.apply(Fixture.append("a/" + record, 0, record));
        }

        try (View view = fixture.store.view()) {
            LogReader reader = view.logs().reader(LogSelector.prefix("a/"));
            List<String> records = new ArrayList<>();
            Bookmark bookmark = new Bookmark(0, 0);
            for (int read = 0; read < 3; read++) {
                bookmark = reader.read(
                        bookmark, record -> records.add(record.value().text()));
            }
            assertEquals(List.of("first", "second"), records);
            assertEquals(reader.end(), bookmark.after());
        }
    }
}
