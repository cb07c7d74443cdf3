package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/**
 * The commands, the queries or the timers of a {@link TypedJsonMachine}, by their names in JSON. Immutable once the
 * state machine is created.
 */
final class NamedRecords {
    private static final Bytes FIRST_KEY = Bytes.utf8("{\"");

    private final String plural;
    private final SortedMap<String, RecordCodec<?>> codecs = new TreeMap<>();

    /**
     * The codec for a request whose JSON does not name its record. It is set only if there is exactly one record and
     * that record implements no sealed interface.
     */
    private @Nullable RecordCodec<?> unnamed;

    /** @param plural the term for the records in error messages */
    NamedRecords(String plural) {
        this.plural = plural;
    }

    /**
     * @throws IllegalArgumentException if {@link RecordCodec#of} rejects the record or its result type, or if another
     *     record has the same name
     */
    void add(Class<?> type) {
        RecordCodec<?> codec = RequestCodecs.of(type).own();
        String name = Variants.nameOf(type);
        if (codecs.put(name, RequestCodecs.of(type).named()) != null) {
            throw new IllegalArgumentException(
                    "two " + plural + " have the name " + name + "; rename one, or annotate it with @JsonTypeName");
        }
        unnamed = codecs.size() == 1 && !Variants.isVariant(type) ? codec : null;
    }

    /** @throws Rejection unless the JSON is valid for one of the records, and fits into the heap limit once it is decoded */
    Object decode(Bytes json, long heapBytesMax) {
        RecordCodec<?> codec = codecFor(json);
        return Requests.decode(() -> codec.decode(json, heapBytesMax));
    }

    /** Returns the name of the record as which {@link #decode} reads the JSON, or an empty string if there is none. */
    String nameOf(Bytes json) {
        if (unnamed != null) {
            return codecs.firstKey();
        }
        String key = firstKey(json);
        return codecs.containsKey(key) ? key : "";
    }

    private RecordCodec<?> codecFor(Bytes json) {
        RecordCodec<?> codec = codecs.getOrDefault(firstKey(json), unnamed);
        if (codec != null) {
            return codec;
        }
        throw new Rejection(
                codecs.isEmpty()
                        ? "this state machine has no " + plural
                        : codecs.keySet().stream()
                                .map(name -> "{\"" + name + "\": {...}}")
                                .collect(Collectors.joining(
                                        " or ", "expected ", ", which are the " + plural + " of this state machine")));
    }

    private static String firstKey(Bytes json) {
        // Clients write the name first and without escapes, and a parser costs as much as a small command.
        byte[] bytes = json.unsafeArray();
        if (json.startsWith(FIRST_KEY)) {
            int end = FIRST_KEY.length();
            while (end < bytes.length && Character.isLetterOrDigit(bytes[end])) {
                end++;
            }
            if (end < bytes.length && bytes[end] == '"') {
                return new String(bytes, FIRST_KEY.length(), end - FIRST_KEY.length(), StandardCharsets.US_ASCII);
            }
        }
        try (JsonParser parser = JsonInput.parser(json)) {
            parser.nextToken();
            return Objects.requireNonNullElse(parser.nextName(), "");
        } catch (JacksonException malformed) {
            return "";
        }
    }
}
