package io.cairn.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonMachineTest {
    sealed interface Command {}

    record Place(String type, Map<String, Integer> items, Instant due) implements Command {}

    record Cancel(long order) implements Command {
        Cancel {
            if (order < 0) {
                throw new Rejection("no such order");
            }
        }
    }

    record Receipt(Command command, Object note) {}

    record Before(String name) {}

    record After(String name, int priority) {}

    private static final class Echo extends JsonMachine<Command, Void> {
        Echo() {
            super(Command.class, Void.class);
        }

        @Override
        protected Receipt apply(Command command, Transaction transaction) {
            return new Receipt(command, "ok");
        }
    }

    private final StateMachine machine = new Echo();

    private String rejection(String json) {
        return assertThrows(Rejection.class, () -> machine.apply(Bytes.utf8(json), null))
                .reason();
    }

    @Test
    void shouldNameTheRecordsOfASealedInterfaceAndSortMaps() {
        Command place = new Place("rush", Map.of("b", 2, "a", 1, "c", 3), Instant.EPOCH);

        Bytes result = machine.apply(JsonCodec.of(Command.class).encode(place), null);

        assertEquals(
                "{\"command\":{\"Place\":{\"type\":\"rush\",\"items\":{\"a\":1,\"b\":2,\"c\":3},\"due\":\"1970-01-01T00:00:00Z\"}},\"note\":\"ok\"}",
                result.text());
        assertEquals(new Receipt(place, "ok"), JsonCodec.of(Receipt.class).decode(result));
    }

    @Test
    void shouldDecodeOneRecordOfASealedInterfaceSeparately() {
        assertEquals(
                new Cancel(7),
                JsonCodec.of(Cancel.class).decode(JsonCodec.of(Command.class).encode(new Cancel(7))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "cancel 7",
                "{}",
                "{\"Refund\": {}}",
                "{\"Cancel\": {\"odrer\": 7}}",
                "{\"Cancel\": {\"order\": 7.5}}",
                "{\"Cancel\": {}} {}"
            })
    void shouldRejectWhatIsNoCommand(String json) {
        assertTrue(rejection(json).startsWith("expected {\"Cancel\": {...}} or {\"Place\": {...}}"), rejection(json));
    }

    @Test
    void shouldPassOnTheRejectionOfAConstructor() {
        assertEquals("no such order", rejection("{\"Cancel\": {\"order\": -1}}"));
    }

    @Test
    void shouldRejectQueriesIfThereAreNone() {
        assertThrows(Rejection.class, () -> machine.query(Bytes.utf8("{}"), null));
    }

    @Test
    void shouldReadValuesOfOlderAndNewerCode() {
        assertEquals(
                new After("a", 0),
                JsonCodec.of(After.class).decode(JsonCodec.of(Before.class).encode(new Before("a"))));
        assertEquals(
                new Before("a"),
                JsonCodec.of(Before.class).decode(JsonCodec.of(After.class).encode(new After("a", 1))));
    }

    record Batch(Set<Command> commands) {}

    @Test
    void shouldSortSets() {
        Batch batch = new Batch(new LinkedHashSet<>(List.of(new Cancel(2), new Cancel(1))));

        Bytes json = JsonCodec.of(Batch.class).encode(batch);

        assertEquals("{\"commands\":[{\"Cancel\":{\"order\":1}},{\"Cancel\":{\"order\":2}}]}", json.text());
        assertEquals(batch, JsonCodec.of(Batch.class).decode(json));
    }

    @Test
    void shouldRejectACommandWithMoreValuesThanThePeersHaveMemoryFor() {
        Transaction small = (Transaction) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Transaction.class},
                (proxy, memoryLimit, none) -> 1L << 20);
        IntFunction<Bytes> order = items -> JsonCodec.of(Command.class)
                .encode(new Place(
                        "",
                        IntStream.range(0, items).boxed().collect(Collectors.toMap(String::valueOf, i -> i)),
                        Instant.EPOCH));

        machine.apply(order.apply(30_000), small);
        assertTrue(assertThrows(Rejection.class, () -> machine.apply(order.apply(35_000), small))
                .reason()
                .contains("more than 1048576 bytes of memory"));
    }
}
