package io.cairn.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import io.cairn.store.entry.EntryLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MachineTesterTest {
    private static final Bytes K = Bytes.utf8("k");
    private static final Bytes DONE = Bytes.EMPTY;

    /** The id of a timer is the command that it runs. */
    private static final class Scripted implements StateMachine {
        private static transient int total;
        private transient int calls;

        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            String[] words = command.text().split(" ", 3);
            switch (words[0]) {
                case "field" -> transaction.put(K, text(++calls));
                case "clock" -> transaction.shared().put(K, text(System.currentTimeMillis()));
                case "random" -> transaction.append("log", text(UUID.randomUUID()));
                case "jitter" -> transaction.schedule(K, Instant.now());
                case "order" -> transaction.put(K, text(Map.of("apples", 1, "pears", 2)));
                case "identity" -> transaction.put(K, text(TimeUnit.DAYS.hashCode()));
                case "first" ->
                    transaction.get(text(Set.of("north", "south").iterator().next()));
                case "static" -> transaction.put(K, text(++total));
                case "sum" ->
                    Set.of("north", "south")
                            .forEach(key -> transaction.put(text(key), text(transaction.get(text(key)) + "+")));
                case "move" ->
                    transaction.scan(KeyRange.all(), (key, value) -> {
                        transaction.delete(key);
                        transaction.append("log", value);
                        return true;
                    });
                case "reason" -> throw new Rejection("call " + ++calls);
                case "in" ->
                    transaction.schedule(
                            Bytes.utf8(words[2]), transaction.time().plusSeconds(Long.parseLong(words[1])));
                case "every" -> {
                    transaction.append("log", text(transaction.time().getEpochSecond() % 3600));
                    transaction.schedule(command, transaction.time().plusSeconds(Long.parseLong(words[1])));
                }
                case "copy" -> {
                    transaction.put(text("own"), K);
                    transaction.shared().put(text("copy"), transaction.shared().get(K));
                }
                case "large" -> transaction.put(K, Bytes.unsafeWrap(new byte[(int) EntryLimit.BYTES_MIN]));
                case "limit" -> {
                    return text(transaction.memoryLimit());
                }
                case "who" -> {
                    return text(transaction.user() + transaction.version());
                }
                default -> {
                    transaction.append("log", command);
                    throw new ArithmeticException(toString());
                }
            }
            return DONE;
        }

        @Override
        public void onTimer(Bytes id, Transaction transaction) {
            apply(id, transaction);
        }

        @Override
        public Bytes query(Bytes query, Keys keys) {
            return query.isEmpty() ? StateMachine.super.query(query, keys) : text(calls);
        }

        @Override
        public int version() {
            return 2;
        }
    }

    private static Bytes text(Object value) {
        return Bytes.utf8(value.toString());
    }

    @AutoClose
    private final MachineTester tester = MachineTester.atVersion(1, Scripted::new);

    @ParameterizedTest
    @ValueSource(
            strings = {"clock", "random", "jitter", "in 0 clock", "in 60 random", "order", "identity", "first", "static"
            })
    void shouldFindWhatDependsOnMoreThanItsArguments(String command) {
        AssertionError found = assertThrows(AssertionError.class, () -> {
            tester.submit(command);
            tester.advance(Duration.ofMinutes(1));
        });

        assertTrue(found.getMessage().contains("Scripted is not deterministic"), found.getMessage());
    }

    @Test
    void shouldReportTheMemoryLimitOfTheStoreInBothJvms() {
        try (MachineTester tester = MachineTester.of(Scripted::new)) {
            long limit = Long.parseLong(tester.submit(text("limit")).text());
            assertTrue(limit <= EntryLimit.BYTES_MIN, "the limit is " + limit);
        }
    }

    @Test
    void shouldFindAFieldInCommandsQueriesAndRejections() {
        tester.submit("field");

        assertThrows(AssertionError.class, () -> tester.query("calls"));
        assertThrows(AssertionError.class, () -> tester.submit("reason"));
        assertEquals(
                List.of(
                        "  in this JVM: apply(field) returned '', set k to '3'",
                        "  in another:  apply(field) returned '', set k to '1'"),
                assertThrows(AssertionError.class, () -> tester.submit("field"))
                        .getMessage()
                        .lines()
                        .skip(1)
                        .toList());
    }

    @Test
    void shouldRunEachTimerAtItsTime() {
        Instant start = tester.time();
        tester.submit("every 10");

        tester.advance(Duration.ofMillis(29_999));
        assertEquals(List.of(text(0), text(10), text(20)), tester.log("log"));
        tester.advance(Duration.ofMillis(1));
        assertEquals(4, tester.log("log").size());
        assertEquals(start.plusSeconds(30), tester.time());
        assertThrows(IllegalArgumentException.class, () -> tester.advance(Duration.ofSeconds(-1)));
    }

    @Test
    void shouldReportTimersThatThrowOrNeverComplete() {
        tester.submit("in 1 bug");

        AssertionError failed = assertThrows(AssertionError.class, () -> tester.advance(Duration.ofSeconds(1)));
        assertInstanceOf(ArithmeticException.class, failed.getCause());
        tester.advance(Duration.ofSeconds(1));
        assertEquals(
                "timers keep scheduling timers that are due immediately",
                assertThrows(AssertionError.class, () -> tester.submit("every 0"))
                        .getMessage());
    }

    @Test
    void shouldThrowWhatTheStateMachineThrowsAndUndoTheCommand() {
        assertThrows(ArithmeticException.class, () -> tester.submit("bug"));
        assertThrows(Rejection.class, () -> tester.query(""));
        assertThrows(IllegalStateException.class, () -> tester.submit("large"));

        assertEquals(List.of(), tester.log("log"));
    }

    @Test
    void shouldPassUserAndVersion() {
        assertEquals("ana1", tester.submitAs("ana", "who"));
        tester.finalizeUpgrade();
        assertEquals("2", tester.submit("who"));
    }

    @Test
    void shouldRejectAVersionThatTheStateMachineDoesNotHave() {
        assertThrows(IllegalArgumentException.class, () -> MachineTester.atVersion(3, Scripted::new));
    }

    @Test
    void shouldShareOnlySharedKeys() {
        tester.put("k", text("v"));
        tester.submit("copy");
        assertEquals(Optional.of(text("v")), tester.get("copy"));
        assertEquals(Optional.empty(), tester.get("own"));
    }

    @Test
    void shouldAcceptAnOrderThatChangesNothing() {
        tester.submit("sum");
        tester.submit("sum");
        tester.submit("move");
        assertEquals(List.of(text("null++"), text("null++")), tester.log("log"));
    }

    @Test
    void shouldSendWhatAFactoryCapturesToTheSecondJvm() {
        String greeting = "hello " + System.nanoTime();
        try (MachineTester greeter = MachineTester.of(() -> (command, transaction) -> text(greeting))) {
            assertEquals(greeting, greeter.submit(""));
        }
    }

    @Test
    void shouldReportWhatAFactoryMustNotCapture() {
        Thread thread = Thread.currentThread();
        assertTrue(assertThrows(
                        IllegalArgumentException.class,
                        () -> MachineTester.of(() -> (command, transaction) -> text(thread)))
                .getMessage()
                .endsWith("must not capture a java.lang.Thread"));
    }

    private static final class Counting implements StateMachine {
        private int count;

        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            return text(++count);
        }
    }

    @Test
    void shouldRejectAStateMachineWithAMutableFieldAsAPeerDoes() {
        String message = assertThrows(IllegalArgumentException.class, () -> MachineTester.of(Counting::new))
                .getMessage();

        assertTrue(message.contains("Counting.count"), message);
        assertThrows(IllegalArgumentException.class, () -> tester.deploy(Counting::new));
    }

    private static final class StoresText implements StateMachine {
        private static final TypedKeys<String, String> NOTES = new TypedKeys<>("note/", Codec.STRING, Codec.STRING);

        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            NOTES.put(transaction, "first", command.text());
            return DONE;
        }
    }

    private static final class StoresNumbers implements StateMachine {
        private static final TypedKeys<String, Long> NOTES = new TypedKeys<>("note/", Codec.STRING, Codec.LONG);

        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            NOTES.put(transaction, "first", 1L);
            return DONE;
        }
    }

    private static final class StoresEverything implements StateMachine {
        private static final TypedKeys<String, String> ALL = new TypedKeys<>("", Codec.STRING, Codec.STRING);

        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            ALL.put(transaction, "first", command.text());
            return DONE;
        }
    }

    @Test
    void shouldRejectCodeThatCannotReadOrHidesTheStoredKeys() {
        try (MachineTester notes = MachineTester.of(StoresText::new)) {
            notes.submit("not a number");
            for (MachineFactory next :
                    List.<MachineFactory>of(StoresNumbers::new, StoresEverything::new, Scripted::new)) {
                String message = assertThrows(IllegalArgumentException.class, () -> notes.deploy(next))
                        .getMessage();
                assertTrue(message.contains("cannot read the key note/first"), message);
            }
            notes.deploy(StoresText::new);
            notes.forceDeploy(StoresEverything::new);
            notes.deploy(StoresEverything::new);
            notes.forceDeploy(StoresNumbers::new);
            notes.submit("");
            assertEquals(Optional.of(1L), notes.get(StoresNumbers.NOTES, "first"));
        }
    }
}
