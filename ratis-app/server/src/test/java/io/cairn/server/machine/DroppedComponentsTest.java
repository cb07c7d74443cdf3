package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.json.RecordCodec;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DroppedComponentsTest {
    private static final String STORED = "{\"customer\":\"a \\\"b\\\": c\",\"paid\":true}";

    record Holder(String customer, boolean paid) {}

    record Renamed(String guest, boolean paid) {}

    record Aliased(@JsonAlias("customer") String guest, boolean paid) {}

    record Extended(String customer, boolean paid, int price) {}

    @JsonIgnoreProperties("customer")
    record Removed(boolean paid) {}

    record Outer(String customer, Holder inner) {}

    record OuterRenamed(String customer, Renamed inner) {}

    private static Codec<?> lenient(Class<?> type) {
        return RecordCodec.of(type).ignoringUnknown();
    }

    private static Optional<String> dropped(String stored, Codec<?> running, Codec<?> next) {
        return DroppedComponents.first(Bytes.utf8(stored), running, next);
    }

    @Test
    void shouldFindARenamedComponent() {
        Optional<String> customer = Optional.of("customer");

        assertEquals(customer, dropped(STORED, lenient(Holder.class), lenient(Renamed.class)));
        assertEquals(customer, dropped(STORED, lenient(Aliased.class), lenient(Renamed.class)));
        assertEquals(customer, dropped(STORED, RecordCodec.of(Holder.class), lenient(Renamed.class)));
        assertEquals(
                customer,
                dropped(
                        "{\"customer\":\"x\",\"inner\":" + STORED + "}",
                        lenient(Outer.class),
                        lenient(OuterRenamed.class)));
    }

    @Test
    void shouldAcceptAnAliasAnAdditionAndADeclaredRemoval() {
        assertEquals(Optional.empty(), dropped(STORED, lenient(Holder.class), lenient(Aliased.class)));
        assertEquals(Optional.empty(), dropped(STORED, lenient(Holder.class), lenient(Extended.class)));
        assertEquals(Optional.empty(), dropped(STORED, RecordCodec.of(Holder.class), RecordCodec.of(Removed.class)));
    }

    @Test
    void shouldIgnoreAComponentThatTheRunningCodeSkipsToo() {
        assertEquals(Optional.empty(), dropped(STORED, lenient(Renamed.class), lenient(Renamed.class)));
        assertEquals(Optional.empty(), dropped(STORED, RecordCodec.of(Removed.class), lenient(Renamed.class)));
    }

    @Test
    void shouldIgnoreValuesThatAreNotJson() {
        assertEquals(
                Optional.empty(), dropped("A:\"B\":\"\\", Codec.STRING, Codec.text(String::valueOf, String::length)));
    }
}
