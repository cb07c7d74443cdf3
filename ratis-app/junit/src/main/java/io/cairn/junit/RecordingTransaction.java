package io.cairn.junit;

import static io.cairn.junit.RecordedCall.text;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.MutableKeys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Forwards a call to another transaction, and records what the call reads and changes. */
final class RecordingTransaction extends ForwardingTransaction {
    private final Transaction transaction;
    private final RecordedCall call;
    private final RecordingKeys own;
    private final RecordingKeys shared;
    private final Map<Bytes, @Nullable Bytes> timers = new TreeMap<>();
    private final Map<Bytes, Bytes> records = new TreeMap<>();

    /**
     * Wraps a transaction.
     *
     * @param call the recording to which the values that are read are added
     */
    RecordingTransaction(Transaction transaction, RecordedCall call) {
        this.transaction = transaction;
        this.call = call;
        this.own = new RecordingKeys(transaction, call.own());
        this.shared = new RecordingKeys(transaction.shared(), call.shared());
    }

    /**
     * Describes a call that has returned. The changes are sorted, since the order of writes makes no difference to the
     * store.
     */
    String effect(Bytes result) {
        StringBuilder effect = new StringBuilder("returned '" + result + "'");
        BiConsumer<Bytes, @Nullable Bytes> change = (name, value) ->
                effect.append(value == null ? ", removed " + name : ", set " + name + " to '" + value + "'");
        own.last.forEach(change);
        shared.last.forEach(change);
        timers.forEach(change);
        records.forEach(change);
        return effect.toString();
    }

    /**
     * Describes a call that has thrown. The description omits the message of an exception other than a rejection,
     * because the message may contain an object's identity hash.
     */
    static String effect(Throwable thrown) {
        return "threw "
                + (thrown instanceof Rejection ? thrown : thrown.getClass().getName());
    }

    @Override
    public boolean hasRole(String role) {
        boolean has = transaction.hasRole(role);
        call.roles().put(role, has);
        return has;
    }

    @Override
    public void count(String name, long amount) {
        transaction.count(name, amount);
    }

    @Override
    MutableKeys own() {
        return own;
    }

    @Override
    public MutableKeys shared() {
        return shared;
    }

    @Override
    public long append(String log, Bytes record) {
        long position = transaction.append(log, record);
        call.positions().putIfAbsent(log, position);
        records.put(Bytes.utf8(log + "@" + position), record);
        return position;
    }

    @Override
    public long append(String log, NewRecord record) {
        long position = transaction.append(log, record);
        call.positions().putIfAbsent(log, position);
        records.put(Bytes.utf8(log + "@" + position), Bytes.utf8(record.toString()));
        return position;
    }

    @Override
    public long appendLater(String log, NewRecord record, Instant at) {
        long id = transaction.appendLater(log, record, at);
        call.delayed().add(id);
        records.put(Bytes.utf8(log + "#" + id), Bytes.utf8(record + " at " + at));
        return id;
    }

    @Override
    public void cancelAppend(String log, long id) {
        transaction.cancelAppend(log, id);
        records.put(Bytes.utf8(log + "#" + id), Bytes.utf8("(cancelled)"));
    }

    @Override
    public boolean holds(TagCondition condition) {
        boolean holds = transaction.holds(condition);
        call.conditions().add(holds);
        return holds;
    }

    @Override
    public void redact(String log, long position) {
        transaction.redact(log, position);
        records.put(Bytes.utf8(log + "@" + position), Bytes.utf8("(redacted)"));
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
    public long memoryLimit() {
        return transaction.memoryLimit();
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

    /** Records reads and writes of keys. */
    private final class RecordingKeys implements MutableKeys {
        private final MutableKeys keys;
        private final Map<String, @Nullable String> before;

        /** The last value of each changed key, or null if it was deleted. */
        private final Map<Bytes, @Nullable Bytes> last = new TreeMap<>();

        RecordingKeys(MutableKeys keys, Map<String, @Nullable String> before) {
            this.keys = keys;
            this.before = before;
        }

        @Override
        public String user() {
            return transaction.user();
        }

        @Override
        public boolean hasRole(String role) {
            return RecordingTransaction.this.hasRole(role);
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            Bytes value = keys.get(key);
            if (!last.containsKey(key)) {
                before.putIfAbsent(text(key), value == null ? null : text(value));
            }
            return value;
        }

        /**
         * Scans a range and records the keys that are read. A scan shows the keys as they were when it began, even
         * those that its visitor has changed since.
         */
        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scan(range, recording(visitor));
        }

        @Override
        public void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scanBackward(range, recording(visitor));
        }

        private BiPredicate<Bytes, Bytes> recording(BiPredicate<Bytes, Bytes> visitor) {
            Set<Bytes> changed = Set.copyOf(last.keySet());
            return (key, value) -> {
                if (!changed.contains(key)) {
                    before.putIfAbsent(text(key), text(value));
                }
                return visitor.test(key, value);
            };
        }

        @Override
        public void put(Bytes key, Bytes value) {
            keys.put(key, value);
            last.put(key, value);
        }

        @Override
        public void delete(Bytes key) {
            keys.delete(key);
            last.put(key, null);
        }
    }
}
