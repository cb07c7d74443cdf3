package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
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
        try (JsonParser parser = JsonInput.parser(json)) {
            parser.nextToken();
            return Objects.requireNonNullElse(parser.nextName(), "");
        } catch (JacksonException malformed) {
            return "";
        }
    }
}
