package io.cairn.client;

import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A view of the keys whose values have one type. {@link Kv#typed} creates the view. Methods block and report failures
 * as described in {@link Kv}. Thread-safe if its {@link Codec} is.
 *
 * <pre>{@code
 * TypedKv<Long> counters = client.kv().typed(Codec.LONG);
 * long visits = counters.update("visits", 0L, count -> count + 1);
 * }</pre>
 *
 * @param <V> the type of the values
 */
public final class TypedKv<V> {
    /**
     * The maximum number of attempts of an update. A key with more contention than this needs a lock or a state
     * machine.
     */
    private static final int UPDATE_ATTEMPTS = 1000;

    private final Kv kv;
    private final Codec<V> codec;

    TypedKv(Kv kv, Codec<V> codec) {
        this.kv = kv;
        this.codec = codec;
    }

    /** Reads one key and decodes its value. Returns empty if the key does not exist. */
    public Optional<V> get(String key) {
        return kv.get(key).map(this::decode);
    }

    /** Encodes the value and writes it to the key. */
    public Kv.PutResult put(String key, V value) {
        return kv.put(Bytes.utf8(key), codec.encode(value));
    }

    /** Streams keys with their decoded values, fetching pages as {@link Kv#scan} does. */
    public Stream<Map.Entry<String, V>> scan(KeyRange range, int pageSize) {
        return kv.scan(range, pageSize).map(found -> Map.entry(found.key().text(), decode(found)));
    }

    /**
     * Updates a value atomically, keeping the key's lease. If another write changes the key concurrently, this method
     * retries. It fails with OVERLOADED after 1,000 attempts. The request timeout applies to each read and write
     * separately.
     *
     * @param initial the value passed to {@code change} if the key does not exist
     * @param change the function that computes the new value. It may be called several times.
     * @return the value that was written
     */
    public V update(String key, V initial, UnaryOperator<V> change) {
        for (int attempt = 0; attempt < UPDATE_ATTEMPTS; attempt++) {
            Optional<KeyValue> before = kv.get(key);
            V after = change.apply(before.map(this::decode).orElse(initial));
            Compare unchanged = Compare.modRevision(
                    key,
                    Compare.Relation.EQUAL,
                    before.map(KeyValue::modRevision).orElse(0L));
            PutOptions sameLease =
                    PutOptions.DEFAULTS.lease(before.map(KeyValue::lease).orElse(0L));
            Op put = Op.put(Bytes.utf8(key), codec.encode(after), sameLease);
            if (kv.commit(Txn.when(unchanged).then(put)).succeeded()) {
                return after;
            }
        }
        throw new CairnException(Kind.OVERLOADED, Applied.NO, "too many concurrent updates of " + key, null);
    }

    private V decode(KeyValue found) {
        return codec.decode(found.value());
    }
}
