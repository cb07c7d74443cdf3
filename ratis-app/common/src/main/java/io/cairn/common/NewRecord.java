package io.cairn.common;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A record that is about to be appended to a log: a value with headers and tags. Immutable.
 *
 * <pre>{@code
 * NewRecord order = NewRecord.of("two pizzas").header("schema", "2").tag("customer:17");
 * }</pre>
 *
 * @param value the record's content
 * @param headers named texts that reach every reader, sorted by name. A record has at most {@value #HEADERS_MAX}, whose
 *     names and values have at most {@value #HEADER_BYTES_MAX} bytes of UTF-8 together. A name has 1 to 255 bytes, and
 *     neither a control character nor an equals sign. The headers that {@linkplain #isReserved Cairn adds} are counted
 *     separately, against the same limits.
 * @param tags indexed labels by which readers can select records, sorted. A record has at most {@value #TAGS_MAX}. A
 *     tag has 1 to 255 bytes of UTF-8 and no control character.
 */
public record NewRecord(Bytes value, Map<String, String> headers, Set<String> tags) {
    /** The maximum number of headers. */
    public static final int HEADERS_MAX = 32;

    /** The maximum size of the names and values of all headers. */
    public static final int HEADER_BYTES_MAX = 16 << 10;

    /** The maximum number of tags. Each takes a row of the index. */
    public static final int TAGS_MAX = 16;

    /** The header with the W3C trace context. */
    public static final String TRACE_PARENT = "traceparent";

    /** The header with the vendor-specific part of the W3C trace context. */
    public static final String TRACE_STATE = "tracestate";

    /** The header with the time at which an imported record was first appended, in the format of RFC 3339. */
    public static final String ORIGINAL_TIME = "cairn-time";

    /** The header with which a dead letter names the log of its original. Erasing a tag in that log also erases the copy. */
    public static final String ORIGIN_LOG = "cairn-origin-log";

    private static final int NAME_BYTES_MAX = 255;

    /**
     * Creates a record with copies of the headers and tags.
     *
     * @throws IllegalArgumentException if a header or a tag is invalid, or there are too many
     */
    public NewRecord {
        Objects.requireNonNull(value, "value");
        headers = headers.isEmpty() ? Map.of() : checkHeaders(new TreeMap<>(headers));
        tags = tags.isEmpty() ? Set.of() : checkTags(tags);
    }

    /** Returns a record without headers and tags. */
    public static NewRecord of(Bytes value) {
        return new NewRecord(value, Map.of(), Set.of());
    }

    /** Like {@link #of(Bytes)}, but encodes the text as UTF-8. */
    public static NewRecord of(String value) {
        return of(Bytes.utf8(value));
    }

    /** Returns a copy with this header, which replaces any header with the same name. */
    public NewRecord header(String name, String text) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(name, text);
        return new NewRecord(value, more, tags);
    }

    /** Returns a copy with this tag. */
    public NewRecord tag(String tag) {
        Set<String> more = new HashSet<>(tags);
        more.add(tag);
        return new NewRecord(value, headers, more);
    }

    /** Returns whether a header belongs to the trace context, or has a name that begins with {@code cairn-}. */
    public static boolean isReserved(String header) {
        return isTrace(header) || header.startsWith("cairn-");
    }

    /** Returns whether a header belongs to the trace context. */
    public static boolean isTrace(String header) {
        return header.equals(TRACE_PARENT) || header.equals(TRACE_STATE);
    }

    /**
     * Returns the tag if it is valid.
     *
     * @throws IllegalArgumentException unless it has 1 to 255 bytes of UTF-8 and no control character
     */
    public static String checkTag(String tag) {
        require(isName(tag), "a tag must have 1 to 255 bytes of UTF-8 and no control characters");
        return tag;
    }

    private static Set<String> checkTags(Set<String> tags) {
        require(tags.size() <= TAGS_MAX, "a record can have at most " + TAGS_MAX + " tags");
        if (tags.size() == 1) {
            return Collections.singleton(checkTag(tags.iterator().next()));
        }
        Set<String> sorted = new TreeSet<>();
        tags.forEach(tag -> sorted.add(checkTag(tag)));
        return Collections.unmodifiableSet(sorted);
    }

    private static Map<String, String> checkHeaders(Map<String, String> headers) {
        checkHeaders(headers, false);
        checkHeaders(headers, true);
        return Collections.unmodifiableMap(headers);
    }

    private static void checkHeaders(Map<String, String> headers, boolean reserved) {
        int count = 0;
        long bytes = 0;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String name = header.getKey();
            if (isReserved(name) == reserved) {
                require(
                        isName(name) && name.indexOf('=') < 0,
                        "the name of a header must have 1 to 255 bytes of UTF-8, and neither control characters nor =");
                count++;
                bytes += utf8Length(name) + utf8Length(header.getValue());
            }
        }
        require(count <= HEADERS_MAX, "a record can have at most " + HEADERS_MAX + " headers");
        require(bytes <= HEADER_BYTES_MAX, "the headers of a record can have at most " + HEADER_BYTES_MAX + " bytes");
    }

    private static boolean isName(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (Character.isISOControl(name.charAt(i))) {
                return false;
            }
        }
        return !name.isEmpty() && utf8Length(name) <= NAME_BYTES_MAX;
    }

    private static long utf8Length(String text) {
        if (isAscii(text)) {
            return text.length();
        }
        Bytes encoded = Bytes.utf8(text);
        require(
                encoded.text().equals(text),
                "a header or a tag has half of a surrogate pair, which UTF-8 cannot store");
        return encoded.length();
    }

    private static boolean isAscii(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits < 0x80;
    }

    private static void require(boolean valid, String rule) {
        if (!valid) {
            throw new IllegalArgumentException(rule);
        }
    }
}
