package io.cairn.common;

import java.util.Objects;
import java.util.function.Function;

/**
 * Converts values to and from bytes, for typed keys, records, commands and results. Exceptions that a codec throws are
 * reported to the caller. A codec runs on the calling thread, except that the result of an asynchronous call may be
 * decoded on a callback thread.
 *
 * <pre>{@code
 * Codec<UUID> ids = Codec.text(UUID::toString, UUID::fromString);
 * client.kv().typed(ids).put("owner", UUID.randomUUID());
 * }</pre>
 *
 * @param <V> the type of the values
 */
public interface Codec<V> {
    /**
     * A codec that stores strings as UTF-8. It decodes invalid bytes as U+FFFD, and always will, because the results of
     * replicated commands depend on it. To reject such bytes, use {@link #BYTES} and check them.
     */
    Codec<String> STRING = text(Function.identity(), Function.identity());

    /** A codec that stores numbers as decimal digits, which {@code etcdctl} can read and write. */
    Codec<Long> LONG = text(String::valueOf, Long::valueOf);

    /** Leaves bytes unchanged. */
    Codec<Bytes> BYTES = new Codec<>() {
        @Override
        public Bytes encode(Bytes value) {
            return value;
        }

        @Override
        public Bytes decode(Bytes bytes) {
            return bytes;
        }
    };

    /** Encodes a value for storage. */
    Bytes encode(V value);

    /** Decodes a stored value. */
    V decode(Bytes bytes);

    /** Returns a codec for values that have a text form, such as JSON. The text is stored as UTF-8. */
    static <V> Codec<V> text(Function<V, String> format, Function<String, V> parse) {
        return new Codec<>() {
            @Override
            public Bytes encode(V value) {
                return Bytes.utf8(format.apply(Objects.requireNonNull(value, "value")));
            }

            @Override
            public V decode(Bytes bytes) {
                return parse.apply(bytes.text());
            }
        };
    }
}
