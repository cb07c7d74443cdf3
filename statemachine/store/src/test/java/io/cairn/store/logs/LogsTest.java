package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.cluster.PublishEntryLimit;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequestId;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Records;
import io.cairn.store.model.Retention;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.OpenSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class LogsTest {
    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static Txn txn(Operation... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    @Test
    void shouldUndoKeysAndOtherLogsWhenAPositionIsWrong() {
        fixture.apply(Fixture.append("a", 1, "one"));

        Outcome outcome = fixture.applyOne(
                txn(Fixture.put("k", "v"), Fixture.append("b", 0, "x"), Fixture.append("a", 1, "two")));

        assertEquals(new Outcome.WrongPosition(1, "a", 2), outcome);
        assertEquals(List.of(), fixture.all());
        assertEquals(List.of(), fixture.read("b", 1));
    }

    @Test
    void shouldGiveACopyOfAWriteTheFirstOutcomeEvenIfItWouldNowSucceed() {
        fixture.apply(new OpenSession(7));
        List<Command> writes = List.of(
                Fixture.append("a", 2, "early"),
                Fixture.append("a", 0, "once"),
                txn(new Retain("a", new Retention(9, 8_000, 7)), new Trim("a", 2)));
        long sequence = 0;
        for (Command write : writes) {
            Envelope once = Envelope.of(write).with(new RequestId(0, 7, ++sequence));
            Outcome first = fixture.applyOne(once);
            fixture.apply(Fixture.append("a", 0, "other"));

            assertEquals(first, fixture.applyOne(once));
        }
        assertEquals(5, fixture.log("a").next());
    }

    @Test
    void shouldTrimAndExpireButNotAppendWithoutSpace() {
        fixture.timeMillis = 1000;
        fixture.apply(Fixture.append("a", 0, "1", "2"), new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), true));

        assertEquals(new Outcome.Rejected(1, Reason.NO_SPACE), fixture.applyOne(Fixture.append("a", 0, "3")));
        assertEquals(new Outcome.Rejected(1, Reason.NO_SPACE), fixture.applyOne(new Retain("b", Retention.NONE)));
        fixture.apply(new Trim("a", 2), new Retain("a", new Retention(0, 0, 5000)));
        assertEquals(2, fixture.log("a").first());
        assertEquals(6000, fixture.store.nextDueMillis());

        fixture.timeMillis = 6000;
        fixture.apply(new Tick());
        assertEquals(3, fixture.log("a").first());
        assertEquals(Long.MAX_VALUE, fixture.store.nextDueMillis());
    }

    @Test
    void shouldTrimALongLogWithinTheSmallestBudget() {
        fixture.apply(new PublishEntryLimit(Fixture.ORIGIN, 1 << 20));
        for (int entry = 0; entry < 40; entry++) {
            fixture.apply(Collections.nCopies(500, Fixture.append("a", 0, "x")).toArray(Command[]::new));
        }

        fixture.apply(new Retain("a", new Retention(3, 0, 0)));

        assertEquals(19_998, fixture.log("a").first());
        assertEquals(3, fixture.rows(UserDataRows.LOG_CHUNK));
        fixture.timeMillis = 1000;
        while (fixture.store.nextDueMillis() <= fixture.timeMillis) {
            fixture.apply(new Tick());
        }
        assertEquals(3, fixture.rows(UserDataRows.LOG_INDEX));
    }

    @Test
    @Tag("slow")
    void shouldApplyTheRetentionOfManyAppendsInOneEntryInLinearTime(@TempDir Path other) throws IOException {
        try (Fixture large = new Fixture(other, EntryLimit.BYTES_MAX)) {
            large.apply(new Retain("a", new Retention(20_000, 0, 0)));
            Txn appends = new Txn(List.of(), Collections.nCopies(40_000, Fixture.append("a", 0, "x")), List.of());

            assertTimeout(Duration.ofSeconds(10), () -> large.apply(appends));

            assertEquals(20_001, large.log("a").first());
        }
    }

    @Test
    void shouldRejectARecordThatItsRetentionWouldRemoveImmediately() {
        fixture.apply(new Retain("a", new Retention(0, 4, 0)), Fixture.append("a", 0, "kept"));

        assertEquals(
                "a record is larger than the 4 bytes that the log a retains",
                Fixture.rejection(fixture.applyOne(Fixture.append("a", 0, "x", "large"))));
        assertEquals(new LogInfo("a", 1, 2, 4, new Retention(0, 4, 0)), fixture.log("a"));
    }

    @Test
    void shouldKeepNoByteOfATrimmedRecordAlongsideItsNeighbors() {
        fixture.apply(Fixture.append("a", 0, "secret", "kept"), new Trim("a", 2));

        assertEquals(
                List.of(Records.of(List.of(Bytes.utf8("kept")))),
                fixture.values(UserDataRows.LOG_CHUNK).stream()
                        .map(row -> Chunk.decode(row).records())
                        .toList());
    }

    @Test
    void shouldGiveBackAllSpaceOfADeletedLog() {
        fixture.timeMillis = 1000;
        fixture.apply(new Retain("a", new Retention(0, 0, 5000)), Fixture.append("a", 0, "1", "2"), new Trim("a", 2));

        fixture.apply(new DeleteLog("a", false));

        assertEquals(UserDataUsage.NONE, fixture.store.usage());
        Stream.of(UserDataRows.LOG_HEAD, UserDataRows.LOG_CHUNK, UserDataRows.LOG_INDEX, UserDataRows.LOG_TRIM)
                .forEach(kind -> assertEquals(0, fixture.rows(kind), kind.name()));
        assertEquals(new LogInfo("a", 1, 1, 0, Retention.NONE), fixture.log("a"));
    }

    @Test
    void shouldNotLetAWriterMistakeANewLogForTheDeletedOne() {
        fixture.apply(Fixture.append("a", 0, "old"));
        Append stale = new Append(
                "a",
                Records.of(List.of(Bytes.EMPTY)),
                0,
                fixture.read("a", 1).get(0).sequence(),
                "");
        fixture.apply(new DeleteLog("a", false), Fixture.append("a", 1, "new"));

        assertEquals(new Outcome.WrongPosition(1, "a", 2), fixture.applyOne(stale));
        assertEquals(
                new Outcome.Appended(1, 2),
                fixture.applyOne(new Append(
                        "a", stale.records(), 0, fixture.read("a", 1).get(0).sequence(), "")));
    }

    @Test
    void shouldAppendOnceForEachKeyAndLogForADay() {
        fixture.timeMillis = 1000;
        assertEquals(new Outcome.Appended(1, 1), fixture.applyOne(keyed("a", "x")));
        fixture.apply(Fixture.append("a", 0, "other"));

        assertEquals(new Outcome.Appended(1, 1), fixture.applyOne(keyed("a", "x")));
        assertEquals(
                "the idempotency key was already used for other records",
                Fixture.rejection(fixture.applyOne(keyed("a", "y"))));
        assertEquals(new Outcome.Appended(1, 1), fixture.applyOne(keyed("b", "y")));
        fixture.apply(new DeleteLog("b", false), keyed("b", "y"));
        assertEquals(1, fixture.log("b").next(), "a retry does not bring a deleted log back");

        fixture.timeMillis += IdempotencyKeys.RETENTION.plusMinutes(1).toMillis();
        assertEquals(new Outcome.Appended(1, 3), fixture.applyOne(keyed("a", "y")));
    }

    private static Append keyed(String log, String record) {
        return new Append(log, Records.of(List.of(Bytes.utf8(record))), 0, 0, "key");
    }

    @Test
    void shouldRejectNamesThatCouldBeMistakenForOthers() {
        for (String name : List.of("", "a\0b", "a\n", "\ud800", "x".repeat(256))) {
            assertThrows(IllegalArgumentException.class, () -> new Trim(name, 1), name);
        }
    }

    @Test
    void shouldRejectAnAppendWithoutRecords() {
        assertThrows(IllegalArgumentException.class, () -> new Append("a", Records.of(List.of()), 0));
    }

    @Test
    void shouldAgreeWithAListOfRecords() throws IOException {
        compareWithLists(Long.getLong("cairn.seed", System.nanoTime()));
    }

    /** With this seed, RocksDB's own flush on close left out the last entry in most runs. */
    @Test
    void shouldKeepTheLastEntryWhenItIsClosed() throws IOException {
        compareWithLists(29246237545059L);
    }

    private void compareWithLists(long seed) throws IOException {
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<ListLog> logs = List.of(new ListLog("a"), new ListLog("ab"), new ListLog("b"));
        for (int entry = 0; entry < 600; entry++) {
            // The model expires records at the exact time, but the store expires them once per second.
            fixture.timeMillis += 1000;
            List<Command> commands = new ArrayList<>();
            logs.forEach(log -> log.retain(fixture.timeMillis));
            for (int left = random.nextInt(5); left > 0; left--) {
                LogWrite write = logs.get(random.nextInt(logs.size())).write(random, fixture.timeMillis);
                commands.add(txn(write, Fixture.append("b", Long.MAX_VALUE, "undoes the write")));
                commands.add(write);
            }
            fixture.apply(commands.toArray(Command[]::new));
            if (entry % 200 == 199) {
                fixture.close();
                open(fixture.timeMillis);
            }
            for (ListLog log : logs) {
                assertEquals(log.info(), fixture.log(log.name), "seed " + seed);
                int skipped = random.nextInt(log.entries.size() + 1);
                assertTrue(
                        log.entries
                                .subList(skipped, log.entries.size())
                                .equals(fixture.read(log.name, log.info().first() + skipped).stream()
                                        .map(record ->
                                                new Stored(record.position(), record.timeMillis(), record.value()))
                                        .toList()),
                        "seed " + seed);
            }
        }
        logs.forEach(log -> fixture.apply(new Trim(log.name, log.next)));
        assertEquals(0, fixture.rows(UserDataRows.LOG_CHUNK), "seed " + seed);
    }

    private void open(long timeMillis) throws IOException {
        fixture = new Fixture(directory);
        assertEquals(timeMillis, fixture.store.status().timeMillis());
        fixture.timeMillis = timeMillis;
    }

    private record Stored(long position, long timeMillis, Bytes value) {}

    private static final class ListLog {
        final String name;
        final List<Stored> entries = new ArrayList<>();
        long next = 1;
        Retention retention = Retention.NONE;

        ListLog(String name) {
            this.name = name;
        }

        LogInfo info() {
            long bytes =
                    entries.stream().mapToLong(entry -> entry.value().length()).sum();
            return new LogInfo(name, next - entries.size(), next, bytes, retention);
        }

        LogWrite write(Random random, long now) {
            int kind = random.nextInt(10);
            if (kind == 0) {
                long before = random.nextLong(next + 1);
                entries.removeIf(entry -> entry.position() < before);
                return new Trim(name, before);
            }
            if (kind == 1) {
                retention = new Retention(
                        random.nextBoolean() ? 0 : random.nextInt(3000),
                        random.nextBoolean() ? 0 : random.nextInt(40_000, 300_000),
                        random.nextBoolean() ? 0 : random.nextInt(30_000));
                retain(now);
                return new Retain(name, retention);
            }
            return append(random, now);
        }

        private Append append(Random random, long now) {
            long expected = next;
            int count = random.nextInt(1, random.nextInt(8) == 0 ? 2500 : 6);
            List<Bytes> records = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] record = new byte[random.nextInt(count < 6 && random.nextBoolean() ? 40_000 : 9)];
                Arrays.fill(record, (byte) next);
                records.add(Bytes.unsafeWrap(record));
                entries.add(new Stored(next++, now, records.get(i)));
            }
            retain(now);
            return new Append(name, Records.of(records), expected);
        }

        void retain(long now) {
            int dropped = 0;
            long bytes = info().bytes();
            while (dropped < entries.size()
                    && (retention.records() > 0 && entries.size() - dropped > retention.records()
                            || retention.bytes() > 0 && bytes > retention.bytes()
                            || retention.ageMillis() > 0
                                    && now - entries.get(dropped).timeMillis() >= retention.ageMillis())) {
                bytes -= entries.get(dropped++).value().length();
            }
            entries.subList(0, dropped).clear();
        }
    }
}
