package io.cairn.junit;

import static io.cairn.junit.RecordedCall.bytes;
import static io.cairn.junit.RecordedCall.text;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.MutableKeys;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that serves the values that a {@link RecordedCall} has read. It keeps changes to keys, and discards all
 * other changes.
 */
class ReplayTransaction extends ForwardingTransaction {
    /**
     * Thrown if the replay reads a key that the recorded call did not read, which means that it took a different code
     * path.
     */
    static final class UnrecordedRead extends Error {
        private static final long serialVersionUID = 1L;

        UnrecordedRead(Bytes key) {
            super("read the key '" + key + "', which the first JVM did not read");
        }
    }

    private final RecordedCall call;
    private final MutableKeys own;
    private final MutableKeys shared;
    private final Iterator<Boolean> conditions;
    private final Iterator<Long> delayed;
    private final Map<String, Long> appended = new HashMap<>();

    ReplayTransaction(RecordedCall call) {
        this.call = call;
        this.delayed = call.delayed().iterator();
        this.conditions = call.conditions().iterator();
        this.own = new RecordedKeys(new TreeMap<>(call.own()));
        this.shared = new RecordedKeys(new TreeMap<>(call.shared()));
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
        return call.positions().getOrDefault(log, 0L) + appended.merge(log, 1L, Long::sum) - 1;
    }

    @Override
    public long append(String log, NewRecord record) {
        return append(log, record.value());
    }

    @Override
    public long appendLater(String log, NewRecord record, Instant at) {
        return delayed.hasNext() ? delayed.next() : 0;
    }

    @Override
    public void cancelAppend(String log, long id) {}

    @Override
    public boolean holds(TagCondition condition) {
        if (!conditions.hasNext()) {
            throw new UnrecordedRead(Bytes.utf8(condition.tag()));
        }
        return conditions.next();
    }

    @Override
    public void redact(String log, long position) {}

    @Override
    public Instant time() {
        return call.time();
    }

    @Override
    public String user() {
        return call.user();
    }

    @Override
    public boolean hasRole(String role) {
        return call.roles().getOrDefault(role, false);
    }

    @Override
    public int version() {
        return call.version();
    }

    @Override
    public long memoryLimit() {
        return call.memoryLimit();
    }

    @Override
    public void schedule(Bytes id, Instant at) {}

    @Override
    public void cancel(Bytes id) {}

    private final class RecordedKeys implements MutableKeys {
        private final NavigableMap<String, @Nullable String> values;

        RecordedKeys(NavigableMap<String, @Nullable String> values) {
            this.values = values;
        }

        @Override
        public String user() {
            return call.user();
        }

        @Override
        public boolean hasRole(String role) {
            return ReplayTransaction.this.hasRole(role);
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            if (!values.containsKey(text(key))) {
                throw new UnrecordedRead(key);
            }
            String value = values.get(text(key));
            return value == null ? null : bytes(value);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            for (Map.Entry<String, @Nullable String> entry :
                    new TreeMap<>(values.tailMap(text(range.start()))).entrySet()) {
                Bytes key = bytes(entry.getKey());
                String value = entry.getValue();
                if (!range.contains(key) || (value != null && !visitor.test(key, bytes(value)))) {
                    return;
                }
            }
        }

        @Override
        public void put(Bytes key, Bytes value) {
            values.put(text(key), text(value));
        }

        @Override
        public void delete(Bytes key) {
            values.put(text(key), null);
        }
    }
}
