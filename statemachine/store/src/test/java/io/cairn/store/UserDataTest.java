package io.cairn.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.LogListener;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.Restore;
import io.cairn.store.model.Retention;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.model.Versions;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.OpenSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how logs, timers and the state machine's keys affect the store's size, hash and snapshots, and how they behave
 * under the CORRUPT alarm.
 */
@Tag("thorough")
class UserDataTest {
    private static final int RECORD_BYTES = 100_000;

    /**
     * Stores each command with its first byte as the key. A one-byte command deletes that key instead. Each command
     * also sets a timer that is due one second later.
     */
    private static final StateMachine MACHINE = new StateMachine() {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            Bytes key = Bytes.copyOf(command.unsafeArray()[0]);
            if (command.length() == 1) {
                transaction.delete(key);
            } else {
                transaction.put(key, command);
            }
            transaction.schedule(key, transaction.time().plusSeconds(1));
            return command;
        }

        @Override
        public void onTimer(Bytes id, Transaction transaction) {
            transaction.append("fired", id);
        }
    };

    private final Random random = new Random(1);

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("store"));
        fixture.store.use(MACHINE);
        fixture.timeMillis = 1000;
        fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(MACHINE)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static Submit submit(String command) {
        return new Submit(Bytes.utf8(command));
    }

    private Bytes incompressible() {
        byte[] bytes = new byte[RECORD_BYTES];
        random.nextBytes(bytes);
        bytes[0] = 'k';
        return Bytes.unsafeWrap(bytes);
    }

    private Append appendLarge() {
        return new Append("large", Records.of(List.of(incompressible())), 0);
    }

    private static List<String> stored(Fixture peer) {
        List<String> rows = new ArrayList<>();
        try (PinnedView view = (PinnedView) peer.store.view()) {
            // A restore changes only future sequence numbers and the pause of retention and timers.
            EnumSet.complementOf(EnumSet.of(UserDataRows.LOG_SEQUENCE, UserDataRows.HOLD))
                    .forEach(kind -> view.rows()
                            .userData()
                            .scan(
                                    kind.range(KeyRange.all()),
                                    (key, row) -> rows.add(key + "=" + Arrays.toString(row))));
        }
        return rows;
    }

    @Test
    void shouldCountWhatIsLive() {
        fixture.apply(Fixture.append("a", 0, "1", "22", "333"), Fixture.append("b", 0, "4444"), submit("x1"));
        fixture.apply(submit("x123"), submit("y1"), Fixture.append("a", 9, "undone"), new Trim("a", 3));
        UserDataUsage usage = fixture.store.usage();
        assertEquals(new UserDataUsage(2, 2, 7, 2, 2, usage.machineBytes()), usage);

        fixture.apply(submit("y"));
        assertEquals(
                usage.machineBytes() - "yy1".length(), fixture.store.usage().machineBytes());

        fixture.timeMillis = 2000;
        fixture.apply(new Tick());
        usage = fixture.store.usage();
        assertEquals(new UserDataUsage(3, 4, 9, 1, 0, usage.machineBytes()), usage);
    }

    @Test
    void shouldNotCountWhatIsOverwrittenOrTrimmed() {
        fixture.apply(new Retain("large", new Retention(5, 0, 0)));
        for (int i = 0; i < 100; i++) {
            fixture.apply(appendLarge(), new Submit(incompressible()));
            assertTrue(
                    fixture.store.tables().bytes() < 7 * RECORD_BYTES,
                    fixture.store.tables().bytes() + " bytes");
        }
        assertTrue(fixture.store.tables().bytes() > 6 * RECORD_BYTES);
    }

    @Test
    void shouldNotCountTheOutcomesThatASessionHasReplaced() {
        fixture.apply(new OpenSession(7));
        for (int i = 1; i <= 200; i++) {
            fixture.apply(Envelope.of(submit("x".repeat(4000))).with(new RequestId(0, 7, i)));
        }
        assertTrue(
                fixture.store.tables().bytes() < RECORD_BYTES,
                fixture.store.tables().bytes() + " bytes");
    }

    @Test
    void shouldFreeTheTablesOfTrimmedRecords() {
        for (int i = 0; i < 50; i++) {
            fixture.apply(appendLarge());
        }
        fixture.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);
        assertTrue(fixture.store.tables().userDataBytesOnDisk() > 50 * RECORD_BYTES);

        fixture.apply(new Trim("large", 50));
        fixture.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);

        assertTrue(fixture.store.tables().userDataBytesOnDisk() < 2 * RECORD_BYTES);
        assertEquals(1, fixture.read("large", 50).size());
    }

    @Test
    void shouldChangeNothingWhilePeersDisagree() {
        Alarm corrupt = new Alarm(1, Alarm.Type.CORRUPT, false);
        fixture.apply(Fixture.append("a", 0, "1"), new Retain("a", new Retention(0, 0, 1000)), submit("x1"));
        fixture.apply(new SetAlarm(corrupt, true));
        List<String> before = stored(fixture);

        fixture.timeMillis = 9000;
        for (Command command : List.of(
                Fixture.append("a", 0, "2"),
                new Trim("a", 2),
                new Retain("a", Retention.NONE),
                submit("x"),
                new Txn(List.of(), List.of(submit("x")), List.of()))) {
            assertEquals(new Outcome.Rejected(1, Outcome.Reason.CORRUPT), fixture.applyOne(command));
        }
        assertEquals(before, stored(fixture));
        assertEquals(Long.MAX_VALUE, fixture.store.nextDueMillis());

        fixture.apply(new SetAlarm(corrupt, false));
        fixture.apply(new Tick());
        assertEquals(2, fixture.log("a").first());
        assertEquals(1, fixture.read("fired", 1).size());
    }

    @Test
    void shouldContinueFromAnInstalledSnapshot() throws IOException {
        Path files = checkpoint();
        try (Fixture follower = new Fixture(directory.resolve("follower"))) {
            List<String> wakeUps = new ArrayList<>();
            follower.store.listenToLogs(new LogListener() {
                @Override
                public void changed(Set<String> logs, long lastSequence) {}

                @Override
                public void changedAll() {
                    wakeUps.add("all");
                }
            });

            assertTrue(follower.store.install(files));

            assertEquals(1, wakeUps.size());
            follower.index = fixture.index;
            assertContinues(follower);
        }
    }

    @Test
    void shouldContinueInANewCluster() throws IOException {
        Path restored = directory.resolve("restored");
        StoreSeeder.copy(checkpoint(), restored);
        StoreSeeder.initialize(
                restored,
                new StoreSeeder.NewCluster(
                        List.of(), Fixture.configuration(Fixture.ORIGIN), new Restore(1, 1, 99, 0), true));
        try (Fixture initialMember = new Fixture(restored)) {
            assertContinues(initialMember);
        }
    }

    private Path checkpoint() throws IOException {
        fixture.apply(Fixture.append("a", 0, "1", "2"), new Retain("a", new Retention(0, 0, 1000)), submit("x1"));
        Path files = directory.resolve("checkpoint");
        fixture.store.writeCheckpoint(files);
        return files;
    }

    private void assertContinues(Fixture copy) {
        copy.store.use(MACHINE);
        assertEquals(stored(fixture), stored(copy));
        assertEquals(fixture.store.status().versions(), copy.store.status().versions());
        assertEquals(1000, copy.store.status().timeMillis());
        assertEquals(2000, copy.store.nextDueMillis());

        copy.store.apply(copy.next(), 2000, List.of());
        assertEquals(
                List.of("2000 x"),
                copy.read("fired", 1).stream()
                        .map(record ->
                                record.timeMillis() + " " + record.value().text())
                        .toList());
        assertEquals(3, copy.log("a").first());
    }
}
