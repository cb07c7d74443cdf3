package io.cairn.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.cairn.common.Bytes;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class JsonCodecTest {
    static final class Hidden {
        private long cents;

        long cents() {
            return cents;
        }
    }

    public static class Bean {
        private String label;

        public String getName() {
            return label;
        }

        public void setName(String name) {
            label = name;
        }
    }

    public static final class Special extends Bean {
        public int discount;
    }

    record Price(Hidden amount) {}

    record Job(Runnable task) {}

    record Meeting(Calendar start) {}

    record Index(Map<List<String>, String> byPath) {}

    record Maybe(Optional<Optional<String>> twice) {}

    record Holder(Bean bean, Map<String, Object> attributes) {}

    sealed interface Ambiguous {}

    sealed interface Order extends Ambiguous {
        record Create(int id) implements Order {}
    }

    sealed interface Refund extends Ambiguous {
        record Create(int id) implements Refund {}
    }

    sealed interface Named {}

    sealed interface Sale extends Named {
        record Create(int id) implements Sale {}
    }

    sealed interface Return extends Named {
        @JsonTypeName("CreateReturn")
        record Create(int id) implements Return {}
    }

    record Cart(List<String> items, String owner) {
        public boolean isEmpty() {
            return items.isEmpty();
        }

        public String getOwner() {
            return "someone else";
        }
    }

    record Id(@JsonValue String text) {
        @JsonCreator
        Id {}
    }

    record TextKey(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    record ByKeys(Map<Id, Integer> byId, Map<TextKey, Integer> byText) {}

    record Seat(int row, int number) implements Comparable<Seat> {
        @Override
        public int compareTo(Seat other) {
            return Integer.compare(row, other.row);
        }
    }

    record Plan(Map<Seat, String> sold) {}

    @SuppressWarnings("serial")
    static final class OwnedList extends ArrayList<String> {
        String owner;
    }

    record Box<T>(T content) {}

    record Show(OffsetDateTime begins, Bytes ticket) {}

    record Renamed(@JsonAlias("id") int number) {}

    private static void assertRefused(String reason, Executable use) {
        String message = assertThrows(IllegalArgumentException.class, use).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private static <V> void assertKept(Class<V> type, V value) {
        JsonCodec<V> codec = JsonCodec.of(type).failingOnUnknown();
        assertEquals(value, codec.decode(codec.encode(value)));
    }

    @Test
    void shouldRejectATypeThatWouldNotRoundTripAndNameTheComponent() {
        assertRefused("Price.amount as JSON: the field Hidden.cents would be lost", () -> JsonCodec.of(Price.class));
        assertRefused("OwnedList.owner", () -> JsonCodec.of(OwnedList.class));
        assertRefused("Job.task", () -> JsonCodec.of(Job.class));
        assertRefused("Meeting.start", () -> JsonCodec.of(Meeting.class));
        assertRefused("Index.byPath", () -> JsonCodec.of(Index.class));
        assertRefused("Maybe.twice", () -> JsonCodec.of(Maybe.class));
        assertRefused("have the same name in JSON", () -> JsonCodec.of(Ambiguous.class));
    }

    @Test
    void shouldRejectAValueThatWouldBeDecodedAsAnotherClass() {
        JsonCodec<Holder> codec = JsonCodec.of(Holder.class);
        Bean bean = new Bean();
        bean.setName("plain");
        Map<String, Object> plain = Map.of("tags", List.of("a", 1, true));
        Holder back = codec.decode(codec.encode(new Holder(bean, plain)));
        assertEquals("plain " + plain, back.bean().getName() + " " + back.attributes());

        assertRefused("Holder.bean", () -> codec.encode(new Holder(new Special(), Map.of())));
        assertRefused(
                "Holder.attributes", () -> codec.encode(new Holder(bean, Map.of("since", List.of(Instant.EPOCH)))));
        assertRefused("Hidden.cents would be lost", () -> JsonMapping.write(new Price(new Hidden())));
    }

    @Test
    void shouldKeepOffsetsAndBytesInAReadableForm() {
        Show show = new Show(OffsetDateTime.parse("2027-03-01T00:30+02:00"), Bytes.utf8("a"));
        assertEquals(
                "{\"begins\":\"2027-03-01T00:30:00+02:00\",\"ticket\":\"YQ==\"}",
                JsonCodec.of(Show.class).encode(show).text());
        assertKept(Show.class, show);
    }

    @Test
    void shouldDistinguishVariantsByTheirDeclaredNames() {
        assertKept(Named.class, new Sale.Create(1));
        assertKept(Named.class, new Return.Create(1));
    }

    @Test
    void shouldTakeComponentsFromTheirAccessorsAndIgnoreDerivedProperties() {
        assertKept(Cart.class, new Cart(List.of(), "ana"));
    }

    @Test
    void shouldNameVariantsWhoseDeclaredTypeIsNotKnown() {
        String named = "{\"Create\":{\"id\":1}}";
        Sale sale = new Sale.Create(1);
        assertEquals("[" + named + "]", JsonMapping.write(List.of(sale)).text());
        assertEquals(
                "{\"a\":" + named + "}", JsonMapping.write(Map.of("a", sale)).text());
        assertEquals(
                "{\"content\":" + named + "}",
                JsonMapping.write(new Box<>(sale)).text());
    }

    @Test
    void shouldReadTheKeysOfMapsThatCairn10HasWritten() {
        ByKeys keys = new ByKeys(Map.of(new Id("a"), 1), Map.of(new TextKey("b"), 2));
        assertEquals(keys, JsonCodec.of(ByKeys.class).decode(Bytes.utf8("{\"byId\":{\"a\":1},\"byText\":{\"b\":2}}")));
        assertEquals(
                "{\"byId\":{\"a\":1},\"byText\":{\"b\":2}}",
                JsonCodec.of(ByKeys.class).encode(keys).text());
        assertKept(ByKeys.class, new ByKeys(Map.of(), Map.of(new TextKey("{b"), 2)));
    }

    @Test
    void shouldKeepKeysThatCompareAsEqual() {
        assertKept(Plan.class, new Plan(Map.of(new Seat(1, 1), "ana", new Seat(1, 2), "bo")));
    }

    @Test
    void shouldReadARenamedComponentByItsAliasAndNoticeAMissingAliasIfStrict() {
        assertEquals(
                new Renamed(7), JsonCodec.of(Renamed.class).failingOnUnknown().decode(Bytes.utf8("{\"id\":7}")));
        assertRefused(
                "count", () -> JsonCodec.of(Renamed.class).failingOnUnknown().decode(Bytes.utf8("{\"count\":7}")));
    }

    record Ranking(Map<String, Integer> scores) {}

    @Test
    void shouldWriteASortedMapInItsOwnOrder() {
        Map<String, Integer> scores = new TreeMap<>(Comparator.reverseOrder());
        scores.putAll(Map.of("a", 1, "b", 2));
        Bytes json = JsonCodec.of(Ranking.class).encode(new Ranking(scores));
        assertEquals("{\"scores\":{\"b\":2,\"a\":1}}", json.text());
    }
}
