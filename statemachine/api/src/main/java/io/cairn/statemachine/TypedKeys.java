package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * A typed view of the state machine's keys that share a prefix. Each key consists of the prefix followed by an encoded
 * name. Instances are immutable, so declare them as constants.
 *
 * <pre>{@code
 * static final TypedKeys<String, Long> BALANCES = new TypedKeys<>("balance/", Codec.STRING, Codec.LONG);
 *
 * BALANCES.put(transaction, "ana", BALANCES.get(transaction, "ana").orElse(0L) + 10);
 * }</pre>
 *
 * @param prefix the prefix of all keys in this view. It must not begin with the prefix of another view. For example,
 *     with the prefixes {@code user/} and {@code user/email/}, a scan of the first view would also visit the keys of
 *     the second.
 * @param names the codec for the names
 * @param values the codec for the values
 * @param <K> the type of the names
 * @param <V> the type of the values
 */
public record TypedKeys<K, V>(String prefix, Codec<K> names, Codec<V> values) {
    /** Returns the value for the given name, or empty if the key does not exist. */
    public Optional<V> get(Keys keys, K name) {
        return Optional.ofNullable(keys.get(key(name))).map(values::decode);
    }

    /** Writes the value for the given name. */
    public void put(MutableKeys keys, K name, V value) {
        keys.put(key(name), values.encode(value));
    }

    /** Deletes a key if it exists. */
    public void delete(MutableKeys keys, K name) {
        keys.delete(key(name));
    }

    /** Visits the keys in the order of their encoded names, until the visitor returns false. */
    public void scan(Keys keys, BiPredicate<K, V> visitor) {
        keys.scan(all(), decoding(visitor));
    }

    /**
     * Like {@link #scan(Keys, BiPredicate)}, but starts after the given name. Use it to continue a scan in a later
     * call.
     */
    public void scanAfter(Keys keys, K name, BiPredicate<K, V> visitor) {
        keys.scan(new KeyRange(key(name).next(), all().end()), decoding(visitor));
    }

    /** Like {@link #scan(Keys, BiPredicate)}, from one name up to and excluding another. */
    @Preview
    public void scanBetween(Keys keys, K from, K to, BiPredicate<K, V> visitor) {
        keys.scan(between(from, to), decoding(visitor));
    }

    /** Like {@link #scan(Keys, BiPredicate)}, in descending order. */
    @Preview
    public void scanBackward(Keys keys, BiPredicate<K, V> visitor) {
        keys.scanBackward(all(), decoding(visitor));
    }

    /** Visits the same keys as {@link #scanBetween}, in descending order. */
    @Preview
    public void scanBackward(Keys keys, K from, K to, BiPredicate<K, V> visitor) {
        keys.scanBackward(between(from, to), decoding(visitor));
    }

    /** Deletes the keys that {@link #scanBetween} visits; see {@link MutableKeys#deleteRange}. */
    @Preview
    public long deleteRange(MutableKeys keys, K from, K to) {
        return keys.deleteRange(between(from, to));
    }

    private KeyRange all() {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    private KeyRange between(K from, K to) {
        return new KeyRange(key(from), key(to));
    }

    private BiPredicate<Bytes, Bytes> decoding(BiPredicate<K, V> visitor) {
        int start = Bytes.utf8(prefix).length();
        return (key, value) -> visitor.test(
                names.decode(Bytes.unsafeWrap(Arrays.copyOfRange(key.unsafeArray(), start, key.length()))),
                values.decode(value));
    }

    private Bytes key(K name) {
        byte[] common = Bytes.utf8(prefix).unsafeArray();
        byte[] own = names.encode(name).unsafeArray();
        return Bytes.unsafeWrap(ByteBuffer.allocate(common.length + own.length)
                .put(common)
                .put(own)
                .array());
    }
}
