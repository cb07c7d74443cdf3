package io.cairn.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the rules of docs/reference/json.md. */
class RecordCodecTest {
    enum State {
        NEW,
        HELD;

        @Override
        public String toString() {
            return "state " + ordinal();
        }
    }

    enum Alike {
        FIRST,
        SECOND;

        @Override
        public String toString() {
            return "alike";
        }
    }

    sealed interface Event {}

    record Paid(int amount) implements Event {}

    enum Closed implements Event {
        LATE
    }

    record Plain(int amount) {}

    record Box<T>(T content) {}

    record Tree(List<Tree> children) {}

    record Scalars(
            boolean flag,
            byte small,
            short medium,
            int number,
            long large,
            float single,
            double real,
            Double notFinite,
            char letter,
            String text,
            BigInteger huge,
            BigDecimal exact,
            UUID id,
            URI uri,
            Currency currency,
            Bytes bytes) {}

    record Times(
            Instant instant,
            Duration duration,
            Period period,
            Year year,
            YearMonth month,
            MonthDay day,
            LocalDate date,
            LocalTime time,
            LocalDateTime local,
            OffsetTime offsetTime,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            ZoneId zone,
            ZoneOffset hours) {}

    record Containers(
            List<Event> events,
            Set<String> set,
            SortedSet<Integer> sorted,
            Map<Integer, Optional<String>> map,
            Map<Plain, Box<Long>> byRecord,
            Map<Paid, Closed> byVariant,
            Optional<Tree> tree,
            String nothing) {}

    record Arrayed(int[] numbers, byte[] bytes, Plain[] records) {}

    record Parcel(int grams, State state) {
        public boolean isHeavy() {
            return grams > 5000;
        }
    }

    private static final ZonedDateTime NOON = ZonedDateTime.parse("2027-01-04T12:00+01:00[Europe/Paris]");

    static Stream<Object> values() {
        return Stream.of(
                new Scalars(
                        true,
                        (byte) -1,
                        (short) 2,
                        3,
                        Long.MIN_VALUE,
                        0.1f,
                        1e21,
                        Double.NaN,
                        'x',
                        "a\"\n\u00e9",
                        BigInteger.TEN.pow(40),
                        new BigDecimal("1.50"),
                        new UUID(1, 2),
                        URI.create("a:b"),
                        Currency.getInstance("EUR"),
                        Bytes.utf8("?>")),
                new Times(
                        NOON.toInstant(),
                        Duration.ofMillis(1500),
                        Period.ofDays(2),
                        Year.of(2027),
                        YearMonth.from(NOON),
                        MonthDay.from(NOON),
                        NOON.toLocalDate(),
                        NOON.toLocalTime(),
                        NOON.toLocalDateTime(),
                        NOON.toOffsetDateTime().toOffsetTime(),
                        NOON.toOffsetDateTime(),
                        NOON,
                        NOON.getZone(),
                        NOON.getOffset()),
                new Containers(
                        List.of(new Paid(1), Closed.LATE),
                        Set.of("b", "a"),
                        new TreeSet<>(Set.of(10, 9)),
                        Map.of(10, Optional.of("x"), 9, Optional.empty()),
                        Map.of(new Plain(1), new Box<>(2L)),
                        Map.of(new Paid(1), Closed.LATE),
                        Optional.of(new Tree(List.of(new Tree(List.of())))),
                        null),
                new Paid(7));
    }

    @SuppressWarnings("unchecked")
    private static <V> String json(V value) {
        return RecordCodec.of((Class<V>) value.getClass()).encode(value).text();
    }

    @SuppressWarnings("unchecked")
    private static <V> Bytes ofVersion11(V value) {
        return ReleasedLibrary.V11
                .codec("JsonCodec", (Class<V>) value.getClass())
                .encode(value);
    }

    private static <V> V read(Class<V> type, String json) {
        return RecordCodec.of(type).decode(Bytes.utf8(json));
    }

    private static void assertFails(String part, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(part), message);
    }

    @ParameterizedTest
    @MethodSource("values")
    void shouldWriteWhatVersion11WroteAndReadIt(Object value) {
        assertEquals(ofVersion11(value).text(), json(value));
        assertEquals(value, read(value.getClass(), json(value)));
    }

    @Test
    void shouldShowThatANumberWasGivenAsAString() {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> RecordCodec.of(Plain.class).decode(Bytes.utf8("{\"amount\":\"1250\"}")))
                .getMessage();
        assertTrue(String.valueOf(message).endsWith("expected an integer, but found the string \"1250\""), message);
    }

    @Test
    void shouldWriteArrays() {
        String json = "{\"numbers\":[1],\"bytes\":\"AQ==\",\"records\":[{\"amount\":2},null]}";
        assertEquals(json, json(read(Arrayed.class, json)));
    }

    @Test
    void shouldStoreNeitherGettersNorLabelsButReadThem() {
        Parcel parcel = new Parcel(1, State.HELD);

        assertEquals("{\"grams\":1,\"state\":\"HELD\"}", json(parcel));
        assertEquals(parcel, read(Parcel.class, ofVersion11(parcel).text()));
        assertEquals(Alike.SECOND, read(Alike.class, json(Alike.SECOND)));
        assertFails("no constant alike", () -> read(Alike.class, "\"alike\""));
    }

    @Test
    void shouldDecodeSetsAndMapsInTheOrderOfTheirJson() {
        Containers read =
                read(Containers.class, "{\"set\":[\"c\",\"a\",\"b\"],\"map\":{\"3\":null,\"1\":null,\"2\":null}}");

        assertEquals(List.of("c", "a", "b"), List.copyOf(read.set()));
        assertEquals(List.of(3, 1, 2), List.copyOf(read.map().keySet()));
        assertEquals(Optional.empty(), read.tree());
    }

    @Test
    void shouldReadARecordWithOrWithoutASealedInterface() {
        assertEquals(new Plain(1), read(Plain.class, "{\"Plain\":{\"amount\":1}}"));
        assertEquals(new Paid(1), read(Paid.class, "{\"amount\":1}"));
        assertFails("Plain has no component Paid", () -> read(Plain.class, json(new Paid(1))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{\"amount\":\"1\"}",
                "{\"amount\":1.0}",
                "{\"amount\":null}",
                "{\"amount\":3000000000}",
                "{\"amount\":1,\"amount\":1}",
                "{\"other\":1}",
                "{} {}",
                "{\"amount\":1"
            })
    void shouldReadStrictly(String json) {
        assertFails("Plain", () -> read(Plain.class, json));
    }

    @JsonIgnoreProperties("removed")
    record Evolved(
            @JsonAlias("customer") String guest,
            @JsonProperty("seat") String place,
            int added) {}

    @Test
    void shouldFollowTheAnnotationsForChangedComponents() {
        Evolved read = read(Evolved.class, "{\"customer\":\"ana\",\"seat\":\"1A\",\"removed\":[1]}");

        assertEquals("{\"guest\":\"ana\",\"seat\":\"1A\",\"added\":0}", json(read));
        assertEquals(
                new Plain(1),
                RecordCodec.of(Plain.class).ignoringUnknown().decode(Bytes.utf8("{\"new\":{},\"amount\":1}")));
    }

    record Untyped(Object value) {}

    record Customized(@JsonValue String value) {}

    @Test
    void shouldNameWhatItDoesNotSupport() {
        assertFails("Untyped.value", () -> RecordCodec.of(Untyped.class));
        assertFails("@JsonValue", () -> RecordCodec.of(Customized.class));
    }

    @Test
    void shouldWriteOnlyWhatItCanRead() {
        BigInteger longest = BigInteger.TEN.pow(999);
        assertEquals(longest, read(BigInteger.class, json(longest)));
        assertFails("more than 1000 characters", () -> json(longest.negate()));

        List<Tree> children = new ArrayList<>();
        children.add(new Tree(children));
        assertFails("levels deep", () -> json(children.get(0)));
    }

    record Renamed(int x, char[] letters) {
        @Override
        @JsonProperty("y")
        public int x() {
            return x;
        }

        @JsonProperty("total")
        public int total() {
            return 2 * x;
        }
    }

    @Test
    void shouldReadAnnotatedMethodsAndCharactersOfVersion11() {
        Renamed read = RecordCodec.of(Renamed.class).decode(ofVersion11(new Renamed(3, "ab".toCharArray())));
        assertEquals("3ab", read.x() + new String(read.letters()));
    }

    enum Ambiguous {
        OPEN,
        REOPENED;

        @Override
        public String toString() {
            return "OPEN";
        }
    }

    @Test
    void shouldRejectAnEnumWhoseLabelIsTheNameOfAnotherConstant() {
        assertFails("OPEN is the name or the toString() of two constants", () -> RecordCodec.of(Ambiguous.class));
    }

    @Test
    void shouldReadNeitherAnOverflowAsInfinityNorAnotherTypeAsZeros() {
        assertFails("1e39 is out of range", () -> RecordCodec.of(Float.class).decode(Bytes.utf8("1e39")));
        assertFails(
                "Plain has no component Paid",
                () -> RecordCodec.of(Plain.class).ignoringUnknown().decode(Bytes.utf8("{\"Paid\":{\"amount\":1}}")));
    }

    record Cells(Set<Plain> cells) {}

    @Test
    void shouldLimitTheRecordsInTheHashTablesOfARequestOnly() {
        RecordCodec<Cells> codec = RecordCodec.of(Cells.class);
        IntFunction<Bytes> cells = count -> codec.encode(
                new Cells(IntStream.range(0, count).mapToObj(Plain::new).collect(Collectors.toSet())));

        codec.decode(cells.apply(10_000), Integer.MAX_VALUE);
        codec.decode(cells.apply(10_001));
        assertFails("too many records", () -> codec.decode(cells.apply(10_001), Integer.MAX_VALUE));
    }

    record Wide(long a, long b, long c, long d, long e, long f, long g, long h) {}

    record Load(List<Wide> rows) implements JsonCommand<Void> {
        @Override
        public Void apply(Transaction transaction) {
            return null;
        }
    }

    record Expire(State state) implements JsonTimer {
        @Override
        public void onTimer(Transaction transaction) {}
    }

    private final TypedJsonMachine machine = new TypedJsonMachine(Load.class, Expire.class) {};
    private final List<Object> cancelled = new ArrayList<>();
    private final Transaction transaction = (Transaction) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Transaction.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("cancel")) {
                    cancelled.add(((Bytes) arguments[0]).text());
                }
                return 1L << 20;
            });

    @Test
    void shouldRejectASmallCommandThatIsLargeOnceDecoded() {
        IntFunction<Bytes> load = rows -> Bytes.utf8("{\"rows\":[" + "{},".repeat(rows) + "{}]}");

        machine.apply(load.apply(10_000), transaction);
        assertTrue(assertThrows(Rejection.class, () -> machine.apply(load.apply(15_000), transaction))
                .reason()
                .contains("once it is decoded"));
    }

    @Test
    void shouldRunAndCancelATimerOfVersion11() {
        String old = "{\"Expire\":{\"state\":\"state 1\"}}";
        machine.checkTimer(Bytes.utf8(old));
        machine.onTimer(Bytes.utf8(old), transaction);

        new Expire(State.HELD).cancel(transaction);

        assertEquals(List.of(old, "{\"Expire\":{\"state\":\"HELD\"}}"), cancelled);
        assertThrows(Rejection.class, () -> machine.checkTimer(Bytes.utf8("{\"Expire\":{}}")));
    }

    record Cancel(long order) implements JsonCommand<Void> {
        Cancel {
            if (order < 0) {
                throw new Rejection("no such order");
            }
        }

        @Override
        public Void apply(Transaction transaction) {
            return null;
        }
    }

    @Test
    void shouldPassOnTheRejectionOfAConstructor() {
        TypedJsonMachine orders = new TypedJsonMachine(Cancel.class) {};

        assertEquals(
                "no such order",
                assertThrows(Rejection.class, () -> orders.apply(Bytes.utf8("{\"order\":-1}"), transaction))
                        .reason());
    }

    private enum Channel {
        APP
    }

    private sealed interface Booking permits Booked {}

    private record Booked(long amount, Channel channel) implements Booking {}

    private static boolean isNewer(String json) {
        Throwable failure = assertThrows(
                IllegalArgumentException.class,
                () -> RecordCodec.of(Booking.class).decode(Bytes.utf8(json)));
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(TypeNotPresentException.class::isInstance);
    }

    @Test
    void shouldTellANewerValueFromAMalformedOne() {
        assertTrue(isNewer("{\"Booked\":{\"amount\":1,\"added\":2}}"));
        assertTrue(isNewer("{\"Booked\":{\"channel\":\"WEB\"}}"));
        assertTrue(isNewer("{\"Cancelled\":{}}"));
        for (String malformed : List.of(
                "{\"Booked\":{\"added\":2", "{\"Cancelled\":{}} x", "{\"Booked\":{\"amount\":\"x\"}}", "{}", "7")) {
            assertFalse(isNewer(malformed), malformed);
        }
    }
}
