package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;

/**
 * A codec that writes a record as JSON with exactly its components, and reads it strictly. The supported types and the
 * encoding are specified in docs/reference/json.md. Equal values give equal bytes in every JVM. Thread-safe.
 *
 * <pre>{@code
 * record Deposit(String account, long amount) {}
 *
 * Codec<Deposit> codec = RecordCodec.of(Deposit.class);
 * Bytes json = codec.encode(new Deposit("ana", 10));
 * Deposit deposit = codec.decode(json);
 * }</pre>
 *
 * @param <V> the type of the values
 */
public final class RecordCodec<V> implements Codec<V> {
    private final String type;
    private final Encoding encoding;
    private final boolean ignoresUnknown;

    RecordCodec(String type, Encoding encoding, boolean ignoresUnknown) {
        this.type = type;
        this.encoding = encoding;
        this.ignoresUnknown = ignoresUnknown;
    }

    /**
     * Returns the codec for a record, a sealed interface of records, or another supported type without type parameters.
     *
     * @throws IllegalArgumentException if a component has an unsupported type. The message names the component.
     */
    public static <V> RecordCodec<V> of(Class<V> type) {
        return of(Encodings.TYPES.constructType(type));
    }

    static <V> RecordCodec<V> of(JavaType type) {
        return new RecordCodec<>(type.getRawClass().getSimpleName(), Encodings.of(type), false);
    }

    /**
     * Returns a codec that skips unknown components. Use it to read data that newer code may have written, but not to
     * read and rewrite a value, which would lose those components.
     */
    public RecordCodec<V> ignoringUnknown() {
        return new RecordCodec<>(type, encoding, true);
    }

    /** @throws IllegalArgumentException if the value exceeds a limit, so that it could not be read */
    @Override
    public Bytes encode(V value) {
        try {
            return JsonOutput.encode(encoding, Objects.requireNonNull(value, "value"));
        } catch (JacksonException | IllegalArgumentException e) {
            throw failure("cannot encode ", e);
        }
    }

    /**
     * @throws IllegalArgumentException if the bytes are not valid JSON for this type, or are the JSON literal null. If they
     *     are well-formed and have an unknown component, type or constant, a {@link TypeNotPresentException} is among its causes.
     */
    @Override
    public V decode(Bytes bytes) {
        return decode(bytes, Long.MAX_VALUE);
    }

    V decode(Bytes bytes, long heapBytesMax) {
        V value = decodeNullable(bytes, heapBytesMax);
        if (value == null) {
            throw new IllegalArgumentException("expected the JSON of " + type + ", not null");
        }
        return value;
    }

    @SuppressWarnings("unchecked") // The encoding is that of V.
    @Nullable
    V decodeNullable(Bytes bytes, long heapBytesMax) {
        try {
            return (V) JsonInput.decode(encoding, bytes, ignoresUnknown, heapBytesMax);
        } catch (JacksonException | IllegalArgumentException e) {
            throw failure("cannot decode ", e);
        }
    }

    private IllegalArgumentException failure(String action, RuntimeException e) {
        return new IllegalArgumentException(
                action + type + ": "
                        + (e instanceof JacksonException syntax ? syntax.getOriginalMessage() : e.getMessage()),
                e);
    }
}
