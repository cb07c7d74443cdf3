package io.cairn.json;

import static io.cairn.json.ReleasedLibrary.V11;
import static io.cairn.json.ReleasedLibrary.V12;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.cairn.common.Bytes;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.Month;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds what the docs promise about the data of earlier releases. The real codecs of those releases write that data. */
class EarlierReleasesTest {
    @SuppressWarnings("unchecked")
    private static <V> Bytes stored(V value) {
        return V11.codec("JsonCodec", (Class<V>) value.getClass()).encode(value);
    }

    record Rent(Month month, Map<Month, Integer> paid) {}

    @Test
    void shouldReadAMonthThatWasStoredAsItsNumber() {
        for (Month month : Month.values()) {
            Rent rent = new Rent(month, Map.of(month, 1));
            assertEquals(rent, RecordCodec.of(Rent.class).decode(stored(rent)));
            assertEquals(
                    rent,
                    V11.codec("JsonCodec", Rent.class)
                            .decode(RecordCodec.of(Rent.class).encode(rent)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "13", "3.0", "\"3\"", "30000000000"})
    void shouldReadNoOtherNumberAsAMonth(String json) {
        assertThrows(
                IllegalArgumentException.class,
                () -> RecordCodec.of(Month.class).decode(Bytes.utf8(json)));
    }

    @Test
    void shouldReadNoOtherEnumFromANumber() {
        assertThrows(
                IllegalArgumentException.class,
                () -> RecordCodec.of(DayOfWeek.class).decode(Bytes.utf8("3")));
    }

    public static final class Bean {
        private String name = "ana";

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }
    }

    record Id(@JsonValue String text) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Unsupported(
            Bean bean,
            Object untyped,
            Date date,
            Collection<String> collection,
            Deque<String> deque,
            EnumSet<DayOfWeek> days,
            EnumMap<DayOfWeek, Integer> hours,
            OptionalInt count,
            Id id,
            String omitted) {}

    record Person(String name) {}

    record Replaced(
            Person bean,
            Map<String, Integer> untyped,
            Instant date,
            List<String> collection,
            List<String> deque,
            Set<DayOfWeek> days,
            Map<DayOfWeek, Integer> hours,
            Optional<Integer> count,
            String id,
            String omitted) {}

    @Test
    void shouldReadEachUnsupportedTypeAsItsReplacement() {
        Bytes json = stored(new Unsupported(
                new Bean(),
                Map.of("a", 1),
                Date.from(Instant.ofEpochMilli(1500)),
                List.of("b"),
                new ArrayDeque<>(List.of("d", "c")),
                EnumSet.of(DayOfWeek.MONDAY),
                new EnumMap<>(Map.of(DayOfWeek.MONDAY, 8)),
                OptionalInt.of(2),
                new Id("e"),
                null));

        assertEquals(
                new Replaced(
                        new Person("ana"),
                        Map.of("a", 1),
                        Instant.ofEpochMilli(1500),
                        List.of("b"),
                        List.of("d", "c"),
                        Set.of(DayOfWeek.MONDAY),
                        Map.of(DayOfWeek.MONDAY, 8),
                        Optional.of(2),
                        "e",
                        null),
                RecordCodec.of(Replaced.class).decode(json));
    }

    enum Labelled {
        IN_TRANSIT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    enum Annotated {
        @JsonProperty("in_transit")
        IN_TRANSIT
    }

    @Test
    void shouldExchangeAnEnumWithTheEarlierCodecIfItsLabelsAreDeclaredAsNames() {
        RecordCodec<Annotated> codec = RecordCodec.of(Annotated.class);
        Bytes unannotated = RecordCodec.of(Labelled.class).encode(Labelled.IN_TRANSIT);

        assertEquals(Annotated.IN_TRANSIT, codec.decode(stored(Labelled.IN_TRANSIT)));
        for (ReleasedLibrary release : List.of(V11, V12)) {
            var earlier = release.codec("JsonCodec", Labelled.class);
            assertEquals(Labelled.IN_TRANSIT, earlier.decode(codec.encode(Annotated.IN_TRANSIT)));
            assertThrows(IllegalArgumentException.class, () -> earlier.decode(unannotated));
        }
    }

    sealed interface Event {}

    @JsonTypeName("Settled")
    record Paid(@JsonProperty("cents") int amount) implements Event {}

    enum Closed implements Event {
        LATE {}
    }

    record Box<T>(T content) {}

    record Text(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    record Unusual(
            String owner,
            Box<Event> box,
            Closed closed,
            Map<Text, Event> byText,
            Map<Paid, Integer> byVariant,
            char[] letters) {
        public String getOwner() {
            return "someone else";
        }

        public Object getLatest() {
            return List.of(new Paid(1), Closed.LATE, new Bean());
        }

        @JsonIgnore
        public boolean isHidden() {
            return true;
        }
    }

    /** {@link GeneratedTypesTest} covers the usual types. */
    @Test
    void shouldFindTheIdsOfUnusualTimers() {
        Unusual value = new Unusual(
                "ana",
                new Box<>(new Paid(1)),
                Closed.LATE,
                Map.of(new Text("b"), Closed.LATE, new Text("a"), new Paid(2)),
                Map.of(new Paid(3), 3, new Paid(10), 4),
                "ab".toCharArray());

        assertEquals(stored(value).text(), Version11Json.write(value).text());
    }
}
