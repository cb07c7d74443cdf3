package io.cairn.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Batch;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.keys.KeyState;
import io.cairn.store.keys.Put;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineCommand;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Events;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Versions;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.state.Overlay;
import io.cairn.store.state.State;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.users.Access;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands of an application that embeds peers. */
class StateMachineTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final Bytes C = Bytes.utf8("c");
    private static final long ENTRY_BYTES_MAX = 100_000;

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory, ENTRY_BYTES_MAX);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private Outcome run(StateMachine machine) {
        fixture.store.use(machine);
        return fixture.applyOne(new MachineCommand(Bytes.utf8("command")));
    }

    private String state() {
        return fixture.all().stream()
                .map(kv -> kv.key() + "=" + kv.value() + "@" + kv.modRevision() + "v" + kv.version())
                .toList()
                .toString();
    }

    @Test
    void shouldChangeEachKeyOnceInOneRevision() {
        fixture.apply(Fixture.put("a", "1"), Fixture.put("b", "1"));
        List<Bytes> seen = new ArrayList<>();
        Outcome outcome = run((command, keys) -> {
            keys.shared().put(C, Bytes.utf8("first"));
            keys.shared().put(C, command);
            seen.add(keys.shared().get(C));
            keys.shared().put(A, Bytes.utf8("2"));
            keys.shared().delete(A);
            seen.add(keys.shared().get(A));
            keys.shared().put(A, Bytes.utf8("3"));
            keys.shared().delete(B);
            keys.shared().put(B, Bytes.EMPTY);
            keys.shared().delete(B);
            keys.shared().delete(Bytes.utf8("none"));
            return Bytes.utf8("done");
        });
        assertEquals(new Outcome.MachineResult(4, Bytes.utf8("done")), outcome);
        assertEquals("[a=3@4v2, c=command@4v1]", state());
        assertEquals("[command, null]", seen.toString());
        try (View view = fixture.store.view()) {
            Events.Page page = (Events.Page) view.events(4, 4, new Events.Limits(10, 1000));
            assertEquals(3, page.events().size(), page::toString);
        }
    }

    @Test
    void shouldScanWhatTheCommandMadeOfTheStore() {
        fixture.apply(Fixture.put("a", "1"), Fixture.put("b", "1"), Fixture.put("d", "1"));
        List<String> seen = new ArrayList<>();
        run((command, keys) -> {
            keys.shared().put(C, Bytes.utf8("2"));
            keys.shared().delete(B);
            keys.shared().scan(KeyRange.all(), (key, value) -> {
                keys.shared().put(Bytes.utf8("e"), value);
                seen.add(key + "=" + value);
                return !key.equals(Bytes.utf8("d"));
            });
            keys.shared().scan(KeyRange.prefix(C), (key, value) -> seen.add("c:" + key));
            return Bytes.EMPTY;
        });
        assertEquals("[a=1, c=2, d=1, c:c]", seen.toString());
    }

    @Test
    void shouldChangeNothingWhenItThrows() {
        fixture.apply(Fixture.put("a", "1"));
        for (Throwable thrown : List.of(
                new IllegalStateException("not today"),
                new IOException("checked, as from Kotlin"),
                new Throwable("neither an exception nor an error"),
                new AssertionError("an assertion"),
                new NoClassDefFoundError("a library"),
                FaultException.corruption("not the store's own", null))) {
            assertEquals(new Outcome.Failed(2, thrown), run((command, keys) -> {
                keys.shared().put(A, B);
                return raise(thrown);
            }));
        }
        assertInstanceOf(Outcome.Failed.class, run((command, keys) -> null));
        assertInstanceOf(Outcome.Failed.class, run((command, keys) -> {
            keys.shared().put(Bytes.EMPTY, A);
            return A;
        }));
        assertEquals("[a=1@2v1]", state());
        assertEquals(new Outcome.MachineResult(2, B), run((command, keys) -> B));
    }

    @Test
    void shouldBoundWhatACommandKeepsOnTheHeap() {
        Outcome outcome = run((command, keys) -> {
            for (int i = 0; i < 1000; i++) {
                keys.shared().put(Bytes.utf8("k" + i), Bytes.unsafeWrap(new byte[100]));
            }
            return A;
        });
        assertEquals(new Outcome.Rejected(1, Reason.TOO_LARGE), outcome);
        assertEquals("[]", state());
    }

    @Test
    void shouldTakeAKeyOffItsLease() {
        fixture.apply(
                new LeaseGrant(7, 60), new Put(A, B, 7, false, false, false), new Put(C, B, 7, false, false, false));
        run((command, keys) -> {
            keys.shared().put(A, C);
            keys.shared().delete(C);
            return A;
        });
        try (View view = fixture.store.view()) {
            assertEquals(List.of(), view.leaseKeys(7));
        }
    }

    /** The peer cannot interpret the command, so it cannot compute the next state. */
    @Test
    void shouldStopAPeerWithoutTheStateMachine() {
        assertThrows(FaultException.class, () -> fixture.applyOne(new MachineCommand(A)));
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> Bytes raise(Throwable thrown) throws E {
        throw (E) thrown;
    }

    /** Another peer may have had enough heap or stack, and applied the command. */
    @Test
    void shouldStopThePeerWhenTheJvmFails() {
        for (Throwable thrown : List.of(
                new OutOfMemoryError(), new StackOverflowError(), new IllegalStateException(new OutOfMemoryError()))) {
            assertThrows(FaultException.class, () -> run((command, keys) -> raise(thrown)));
        }
    }

    @Test
    void shouldStopThePeerWhenTheStateMachineCatchesAFaultOfTheStore() {
        FaultException corruption = FaultException.corruption("a block is corrupt", null);
        KeyState damagedKeys = (KeyState) Proxy.newProxyInstance(
                KeyState.class.getClassLoader(),
                new Class<?>[] {KeyState.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "get", "cursor" -> throw corruption;
                    default -> 1L;
                });
        TableOverlay empty = new TableOverlay((RowTable) Proxy.newProxyInstance(
                RowTable.class.getClassLoader(), new Class<?>[] {RowTable.class}, (table, row, key) -> null));
        State damaged = new State(new RowOverlay(empty, empty, empty), damagedKeys);
        List<Consumer<Transaction>> reads =
                List.of(keys -> keys.shared().get(A), keys -> keys.shared().scan(KeyRange.all(), (key, value) -> true));
        for (Consumer<Transaction> read : reads) {
            var entry = new Execution.Context(
                    StoreMetadata.EMPTY,
                    0,
                    Access.of(empty, Versions.INITIAL),
                    new EntryLimit(ENTRY_BYTES_MAX),
                    MachineState.NONE,
                    MachineDriver.of(catching(read)),
                    state -> false,
                    false);
            Batch batch = fixture.batch(new MachineCommand(A));
            EntryAttempt<?> attempt = new EntryAttempt<>(
                    self -> new Execution(new Overlay(damaged), entry, self).execute(batch), () -> {});
            assertSame(corruption, assertThrows(FaultException.class, attempt::run));
        }
    }

    private static StateMachine catching(Consumer<Transaction> work) {
        return (command, keys) -> {
            try {
                work.accept(keys);
            } catch (RuntimeException e) {
                return B;
            }
            return A;
        };
    }

    @Test
    void shouldRejectAllOfACommandThatCatchesItsRejection() {
        StateMachine machine = catching(keys -> {
            keys.shared().put(A, B);
            keys.shared().put(B, Bytes.unsafeWrap(new byte[(int) ENTRY_BYTES_MAX]));
        });
        assertEquals(new Outcome.Rejected(1, Reason.TOO_LARGE), run(machine));
        assertEquals("[]", state());
    }

    @Test
    void shouldChargeTheResult() {
        StateMachine machine = (command, keys) -> {
            keys.shared().put(A, B);
            return Bytes.unsafeWrap(new byte[(int) ENTRY_BYTES_MAX]);
        };
        assertEquals(new Outcome.Rejected(1, Reason.TOO_LARGE), run(machine));
        assertEquals("[]", state());
    }

    @Test
    void shouldRejectATransactionThatOutlivesItsCommand() {
        List<Transaction> kept = new ArrayList<>();
        run(catching(kept::add));

        assertThrows(IllegalStateException.class, () -> kept.get(0).get(A));
        assertThrows(IllegalStateException.class, () -> kept.get(0).put(A, B));
    }

    @Test
    void shouldJudgeACommandByItsChangesWhenThereIsNoSpace() {
        fixture.apply(Fixture.put("a", "1"), Fixture.put("b", "1"), alarm(Alarm.Type.NOSPACE));
        fixture.store.use((command, keys) -> {
            keys.shared().delete(command);
            if (command.equals(A)) {
                keys.shared().put(C, A);
            }
            return command;
        });

        assertEquals(
                List.of(
                        new Outcome.Rejected(3, Reason.NO_SPACE),
                        new Outcome.Rejected(3, Reason.NO_SPACE),
                        new Outcome.MachineResult(4, B)),
                fixture.apply(new MachineCommand(A, false), new MachineCommand(B), new MachineCommand(B, false)));
        assertEquals("[a=1@2v1]", state());

        fixture.apply(alarm(Alarm.Type.CORRUPT));
        assertEquals(new Outcome.Rejected(4, Reason.CORRUPT), fixture.applyOne(new MachineCommand(B, false)));
    }

    private static SetAlarm alarm(Alarm.Type type) {
        return new SetAlarm(new Alarm(Fixture.ORIGIN, type, false), true);
    }
}
