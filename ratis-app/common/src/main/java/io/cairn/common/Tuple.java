package io.cairn.common;

import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A composite key of strings and whole numbers. Tuples sort by their first element, then by their second, and so on, and
 * a tuple comes before all that extend it. Strings sort by their code points, and numbers by their value. Use one type
 * for each position. Immutable.
 *
 * <pre>{@code
 * static final TypedKeys<Tuple, Order> ORDERS = new TypedKeys<>("order/", Tuple.CODEC, RecordCodec.of(Order.class));
 *
 * Tuple tenant = Tuple.of("acme");
 * ORDERS.scanBetween(keys, tenant, tenant.upperBound(), (key, order) -> numbers.add(key.getLong(1)));
 * }</pre>
 *
 * <p>The encoding is text that sorts in this order, so that tools can show it. For example, {@code Tuple.of("acme", 42)}
 * is {@code acme #b42}. Spaces separate the elements. In a string, each character up to {@code #} becomes {@code !} and
 * two hexadecimal digits. A number is {@code #}, a letter for its length and its digits. The letter counts up from
 * {@code a}. For a negative number it counts down from {@code Z}, and each digit is subtracted from 9.
 */
@Preview
public final class Tuple implements Comparable<Tuple> {
    /** Keeps the order of tuples. It throws {@link IllegalArgumentException} for bytes that it has not written. */
    public static final Codec<Tuple> CODEC = new Codec<>() {
        @Override
        public Bytes encode(Tuple value) {
            return value.encoded;
        }

        @Override
        public Tuple decode(Bytes bytes) {
            Tuple tuple =
                    of(Stream.of(bytes.text().split(" ", -1)).map(Tuple::parse).toArray());
            if (!tuple.encoded.equals(bytes)) {
                throw new IllegalArgumentException(bytes + " is not a tuple");
            }
            return tuple;
        }
    };

    private static final char NUMBER = '#';
    private static final Pattern ESCAPE = Pattern.compile("!([0-9a-f]{2})");

    private final List<Object> elements;
    private final Bytes encoded;

    private Tuple(List<Object> elements) {
        this.elements = elements;
        this.encoded = Bytes.utf8(elements.stream().map(Tuple::format).collect(Collectors.joining(" ")));
    }

    /**
     * @param elements at least one, each a {@link String}, {@link Long} or {@link Integer}
     * @throws IllegalArgumentException also if a string has half of a surrogate pair
     */
    public static Tuple of(Object... elements) {
        if (elements.length == 0) {
            throw new IllegalArgumentException("a tuple needs at least one element");
        }
        return new Tuple(Stream.of(elements).map(Tuple::checked).toList());
    }

    private static Object checked(@Nullable Object element) {
        return switch (element) {
            case Integer number -> (Object) number.longValue();
            case Long number -> number;
            // UTF-8 would turn half of a pair into a question mark, so two tuples would be one key.
            case String text when Bytes.utf8(text).text().equals(text) -> text;
            case null, default ->
                throw new IllegalArgumentException(
                        "a tuple can hold whole numbers and valid Unicode strings, but not " + element);
        };
    }

    /** Returns the number of elements. */
    public int size() {
        return elements.size();
    }

    /**
     * @param index counts from 0
     * @throws ClassCastException if the element is a number
     */
    public String getString(int index) {
        return (String) elements.get(index);
    }

    /**
     * @param index counts from 0
     * @throws ClassCastException if the element is a string
     */
    public long getLong(int index) {
        return (Long) elements.get(index);
    }

    /** Returns the exclusive end of a scan over this tuple and all tuples that extend it. */
    public Tuple upperBound() {
        Object[] bound = elements.toArray();
        bound[bound.length - 1] = switch (elements.getLast()) {
            case Long number when number < Long.MAX_VALUE -> number + 1;
            case Long _ -> String.valueOf((char) (NUMBER + 1));
            case Object text -> text + "\0";
        };
        return of(bound);
    }

    private static String format(Object element) {
        StringBuilder text = new StringBuilder();
        if (element instanceof Long number) {
            String digits = number.toString().substring(number < 0 ? 1 : 0);
            return number < 0
                    ? "" + NUMBER + (char) ('Z' + 1 - digits.length()) + complement(digits)
                    : "" + NUMBER + (char) ('a' - 1 + digits.length()) + digits;
        }
        for (char c : element.toString().toCharArray()) {
            if (c > NUMBER) {
                text.append(c);
            } else {
                text.append('!').append(HexFormat.of().toHexDigits((byte) c));
            }
        }
        return text.toString();
    }

    private static Object parse(String text) {
        if (text.length() > 2 && text.charAt(0) == NUMBER) {
            return Long.valueOf(text.charAt(1) < 'a' ? "-" + complement(text.substring(2)) : text.substring(2));
        }
        return text.indexOf('!') < 0
                ? text
                : ESCAPE.matcher(text)
                        .replaceAll(escape ->
                                Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    }

    private static String complement(String digits) {
        StringBuilder other = new StringBuilder();
        digits.chars().forEach(digit -> other.append((char) ('0' + '9' - digit)));
        return other.toString();
    }

    @Override
    public int compareTo(Tuple other) {
        return encoded.compareTo(other.encoded);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tuple tuple && encoded.equals(tuple.encoded);
    }

    @Override
    public int hashCode() {
        return encoded.hashCode();
    }

    @Override
    public String toString() {
        return elements.toString();
    }
}
