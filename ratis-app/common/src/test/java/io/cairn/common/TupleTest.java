package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TupleTest {
    private static final List<String> PIECES =
            List.of("", "\0", " ", "!", "!20", "#", "#a1", "$", "/", "a", "\u00e9", "\uffff", "\ud83d\ude00");
    private static final Comparator<String> BY_CODE_POINT =
            Comparator.comparing(text -> text.codePoints().toArray(), Arrays::compare);

    private record Parts(String text, long number, String last) {
        Tuple tuple() {
            return Tuple.of(text, number, last);
        }
    }

    private final Random random = new Random(1);

    private String text() {
        return PIECES.get(random.nextInt(PIECES.size())) + PIECES.get(random.nextInt(PIECES.size()));
    }

    private Parts parts() {
        long number =
                random.nextInt(10) == 0 ? Long.MAX_VALUE + random.nextInt(2) : random.nextLong() >> random.nextInt(64);
        return new Parts(text(), number, text());
    }

    @Test
    void shouldSortLikeItsElements() {
        List<Parts> all = Stream.generate(this::parts).limit(20_000).toList();
        assertEquals(
                all.stream()
                        .sorted(Comparator.comparing(Parts::text, BY_CODE_POINT)
                                .thenComparingLong(Parts::number)
                                .thenComparing(Parts::last, BY_CODE_POINT))
                        .toList(),
                all.stream()
                        .map(parts -> Tuple.CODEC.encode(parts.tuple()))
                        .sorted()
                        .map(Tuple.CODEC::decode)
                        .map(tuple -> new Parts(tuple.getString(0), tuple.getLong(1), tuple.getString(2)))
                        .toList());
    }

    @Test
    void shouldBoundExactlyItsExtensions() {
        List<Parts> all = Stream.generate(this::parts).limit(1000).toList();
        for (Parts one : all) {
            Tuple first = Tuple.of(one.text);
            Tuple both = Tuple.of(one.text, one.number);
            Tuple afterFirst = first.upperBound();
            Tuple afterBoth = both.upperBound();
            for (Parts other : all.subList(0, 100)) {
                assertEquals(one.text.equals(other.text), isBetween(first, other.tuple(), afterFirst));
                assertEquals(
                        one.number == other.number,
                        isBetween(both, Tuple.of(one.text, other.number, other.last), afterBoth));
            }
        }
    }

    private static boolean isBetween(Tuple from, Tuple tuple, Tuple to) {
        return from.compareTo(tuple) <= 0 && tuple.compareTo(to) < 0;
    }

    @Test
    void shouldKeepItsStoredForm() {
        assertEquals(
                "acme #b42 #Z8 New!20York",
                Tuple.CODEC.encode(Tuple.of("acme", 42, -1L, "New York")).text());
    }

    @Test
    void shouldRejectWhatItCannotStoreOrHasNotWritten() {
        Stream.of("#b7", "#ax", "#", "!", "!41", "a\n")
                .forEach(text ->
                        assertThrows(IllegalArgumentException.class, () -> Tuple.CODEC.decode(Bytes.utf8(text)), text));
        Stream.of("\ud800", 1.5, null)
                .forEach(element -> assertThrows(IllegalArgumentException.class, () -> Tuple.of("a", element)));
        assertThrows(IllegalArgumentException.class, Tuple::of);
    }
}
