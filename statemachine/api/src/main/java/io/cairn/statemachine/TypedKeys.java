package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The keys of a state machine that have one prefix, with typed names and values. Immutable, so it belongs in a constant.
 *
 * <pre>{@code
 * static final TypedKeys<String, Long> BALANCES = new TypedKeys<>("balance/", Codec.STRING, Codec.LONG);
 *
 * BALANCES.put(transaction, "ana", BALANCES.get(transaction, "ana").orElse(0L) + 10);
 * }</pre>
 *
 * @param prefix comes before each encoded name; it must not begin with the prefix of other keys
 * @param <K> the names
 * @param <V> the values
 */
@Preview
public record TypedKeys<K, V>(String prefix, Codec<K> names, Codec<V> values) {
    /** Returns the value; empty if the key does not exist. */
    public Optional<V> get(Keys keys, K name) {
        return Optional.ofNullable(keys.get(key(name))).map(values::decode);
    }

    /** Writes a key. */
    public void put(MutableKeys keys, K name, V value) {
        keys.put(key(name), values.encode(value));
    }

    /** Deletes a key if it exists. */
    public void delete(MutableKeys keys, K name) {
        keys.delete(key(name));
    }

    /** Visits the keys in the order of their encoded names, until the visitor returns false. */
    public void scan(Keys keys, BiPredicate<K, V> visitor) {
        scan(keys, Bytes.utf8(prefix), visitor);
    }

    /** Like {@link #scan(Keys, BiPredicate)}, for the keys after this name. Use it to continue a scan in a later call. */
    public void scanAfter(Keys keys, K name, BiPredicate<K, V> visitor) {
        scan(keys, key(name).next(), visitor);
    }

    private void scan(Keys keys, Bytes start, BiPredicate<K, V> visitor) {
        Bytes common = Bytes.utf8(prefix);
        keys.scan(
                new KeyRange(start, KeyRange.prefix(common).end()),
                (key, value) -> visitor.test(
                        names.decode(
                                Bytes.unsafeWrap(Arrays.copyOfRange(key.unsafeArray(), common.length(), key.length()))),
                        values.decode(value)));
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
