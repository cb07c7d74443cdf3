package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.MutableKeys;
import io.cairn.statemachine.Transaction;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Forwards a command's changes to the underlying transaction, and records them. */
public final class RecordingTransaction implements Transaction {
    private final Transaction transaction;
    private final RecordingKeys own;
    private final RecordingKeys shared;
    private final Map<Bytes, @Nullable Bytes> timers = new TreeMap<>();
    private final Map<Bytes, Bytes> records = new TreeMap<>();

    public RecordingTransaction(Transaction transaction) {
        this.transaction = transaction;
        this.own = new RecordingKeys(transaction, new TreeMap<>());
        this.shared = new RecordingKeys(transaction.shared(), new TreeMap<>());
    }

    /**
     * Visits the name and last value of everything that changed, null if it was deleted. In sorted order, since the
     * order of writes makes no difference to the store.
     */
    public void forEach(BiConsumer<Bytes, @Nullable Bytes> visitor) {
        own.last.forEach(visitor);
        shared.last.forEach(visitor);
        timers.forEach(visitor);
        records.forEach(visitor);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return own.get(key);
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        own.scan(range, visitor);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        own.put(key, value);
    }

    @Override
    public void delete(Bytes key) {
        own.delete(key);
    }

    @Override
    public MutableKeys shared() {
        return shared;
    }

    @Override
    public long append(String log, Bytes record) {
        long position = transaction.append(log, record);
        records.put(Bytes.utf8(log + "@" + position), record);
        return position;
    }

    @Override
    public Instant time() {
        return transaction.time();
    }

    @Override
    public String user() {
        return transaction.user();
    }

    @Override
    public int version() {
        return transaction.version();
    }

    @Override
    public void schedule(Bytes id, Instant at) {
        transaction.schedule(id, at);
        timers.put(id, Bytes.utf8(at.toString()));
    }

    @Override
    public void cancel(Bytes id) {
        transaction.cancel(id);
        timers.put(id, null);
    }

    private record RecordingKeys(MutableKeys keys, Map<Bytes, @Nullable Bytes> last) implements MutableKeys {
        @Override
        public @Nullable Bytes get(Bytes key) {
            return keys.get(key);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scan(range, visitor);
        }

        @Override
        public void put(Bytes key, Bytes value) {
            keys.put(key, value);
            last.put(key, value);
        }

        @Override
        public void delete(Bytes key) {
            if (keys.get(key) != null) {
                keys.delete(key);
                last.put(key, null);
            }
        }
    }
}
