package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.MutableKeys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.keys.KeyOverlay;
import io.cairn.store.logs.LogRules;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.Versions;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import io.cairn.store.users.AuthView;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The store as one command or timer of the state machine sees it. */
public final class CommandTransaction implements Transaction {
    /**
     * The number of heap copies of a value that is written to the key-value store: the original, the row buffered here,
     * and the entry's row.
     */
    private static final long VALUE_COPIES = 3;

    /** The maximum length of a timer's ID. It is small because up to a thousand due timers are loaded at a time. */
    private static final int TIMER_ID_BYTES_MAX = 1024;

    private static final int COUNTERS_MAX = 64;
    private static final int COUNTER_NAME_LENGTH_MAX = 100;

    private static final Instant NEVER = Instant.ofEpochMilli(Timers.NEVER);

    /**
     * The context that all commands of an entry share.
     *
     * @param budget a callback that is charged with the heap bytes that a change is about to use. It may throw a
     *     {@code CommandRejectedException}
     */
    public record Context(
            KeyOverlay keys,
            AuthView users,
            TableOverlay table,
            LogRules logs,
            MachineTimers timers,
            long nowMillis,
            LongConsumer budget) {}

    private final Context entry;
    private final Versions versions;
    private final String user;
    private final MachineCall call;
    private final Shared shared;
    private final MutableKeys keys;
    private final EntryLimit limit;
    private final SortedSet<String> logs = new TreeSet<>();
    private final Map<String, Long> counts = new HashMap<>();
    private long lastSequence;

    CommandTransaction(Context entry, Versions versions, String user, MachineCall call, EntryLimit limit) {
        this.limit = limit;
        this.entry = entry;
        this.versions = versions;
        this.user = user;
        this.call = call;
        this.shared = new Shared(entry.keys().nested());
        this.keys = new Own(entry.table());
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return keys.get(key);
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        keys.scan(range, visitor);
    }

    @Override
    public void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        call.scan(new PrivateKeyReader(entry.table())::scanBackward, range, visitor);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        keys.put(key, value);
    }

    @Override
    public void delete(Bytes key) {
        keys.delete(key);
    }

    @Override
    public MutableKeys shared() {
        return shared;
    }

    @Override
    public long append(String log, Bytes record) {
        return append(log, Records.of(List.of(record)));
    }

    @Override
    public long append(String log, NewRecord record) {
        return append(log, Records.labelled(List.of(record)));
    }

    @Override
    public long appendLater(String log, NewRecord record, Instant at) {
        LogInfo.checkName(log);
        long id = call.get(
                () -> entry.logs().delay(log, Records.labelled(List.of(record)), dueMillis(at), Rejection::new));
        logs.add(log);
        return id;
    }

    @Override
    public void cancelAppend(String log, long id) {
        LogInfo.checkName(log);
        call.execute(() -> entry.logs().cancel(log, id));
        logs.add(log);
    }

    @Override
    public boolean holds(TagCondition condition) {
        LogSelector.of(condition);
        return call.get(() -> entry.logs().holds(condition));
    }

    @Override
    public void redact(String log, long position) {
        LogInfo.checkName(log);
        call.execute(() -> entry.logs().redact(log, position));
        logs.add(log);
    }

    private long append(String log, Records record) {
        LogInfo.checkName(log);
        Outcome.Appended appended = call.get(() -> entry.logs().append(log, record, lastSequence != 0));
        logs.add(log);
        lastSequence = appended.sequence();
        return appended.first();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(entry.nowMillis());
    }

    @Override
    public String user() {
        return user;
    }

    @Override
    public boolean hasRole(String role) {
        return !user.isEmpty() && call.get(() -> entry.users().hasRole(user, role));
    }

    @Override
    public void count(String name, long amount) {
        if (name.isEmpty() || name.length() > COUNTER_NAME_LENGTH_MAX || amount < 0) {
            throw new IllegalArgumentException(
                    "a counter needs a name of 1 to " + COUNTER_NAME_LENGTH_MAX + " characters, and cannot decrease");
        }
        if (counts.size() == COUNTERS_MAX && !counts.containsKey(name)) {
            throw new IllegalArgumentException("a call can use at most " + COUNTERS_MAX + " counters");
        }
        counts.merge(name, amount, Long::sum);
    }

    Map<String, Long> counts() {
        return counts;
    }

    @Override
    public int version() {
        return versions.machineVersion();
    }

    @Override
    public long memoryLimit() {
        return versions.hasV11() ? limit.readBytes() : Long.MAX_VALUE;
    }

    @Override
    public void schedule(Bytes id, Instant at) {
        if (id.length() > TIMER_ID_BYTES_MAX) {
            throw new IllegalArgumentException("the id of a timer must have at most " + TIMER_ID_BYTES_MAX + " bytes");
        }
        long dueMillis = dueMillis(at);
        call.execute(() -> entry.timers().schedule(id, dueMillis));
    }

    /** Converts a due time to milliseconds. Rounds up, so that no timer fires early. */
    private long dueMillis(Instant at) {
        if (!at.isAfter(time())) {
            return entry.nowMillis();
        }
        return at.isBefore(NEVER) ? at.minusNanos(1).toEpochMilli() + 1 : Timers.NEVER;
    }

    @Override
    public void cancel(Bytes id) {
        call.execute(() -> entry.timers().cancel(id));
    }

    /** Returns the sequence number of the last record that was appended, or 0 if there is none. */
    long lastSequence() {
        return lastSequence;
    }

    boolean putsSharedKey() {
        for (KeyOverlay.Change change : shared.changes.newest()) {
            if (!change.isDelete()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last change of each shared key, in key order. */
    Iterable<KeyOverlay.Change> sharedChanges() {
        return shared.changes.newest();
    }

    /** Returns the names of the logs that were changed, in order. */
    SortedSet<String> logs() {
        return logs;
    }

    /** Applies the buffered changes of shared keys to the entry's overlay. */
    void commit() {
        KeyOverlay state = entry.keys();
        for (KeyOverlay.Change change : shared.changes.newest()) {
            KeyValue before = state.withoutValue(change.key());
            KeyValue after = change.kv();
            if (after != null) {
                state.put(change.key(), after.value(), after.lease(), before);
            } else if (before != null) {
                state.delete(change.key(), before.lease());
            }
        }
    }

    private static void checkKey(Bytes key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty");
        }
    }

    private void charge(long bytes) {
        call.execute(() -> entry.budget().accept(bytes));
    }

    /** The state machine's own keys. Writes go directly to the entry's overlay, which rolls back a failed command. */
    private final class Own implements MutableKeys {
        private final TableOverlay table;

        Own(TableOverlay table) {
            this.table = table;
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            return call.read(new PrivateKeyReader(table), key);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            call.scan(new PrivateKeyReader(table)::scan, range, visitor);
        }

        @Override
        public void put(Bytes key, Bytes value) {
            checkKey(key);
            charge(EntryBudget.changeOf(key) + value.length());
            table.put(UserDataRows.MACHINE_KEY.key(key), value.unsafeArray());
        }

        @Override
        public void delete(Bytes key) {
            if (call.get(() -> new PrivateKeyReader(table).get(key)) != null) {
                charge(EntryBudget.changeOf(key));
                table.delete(UserDataRows.MACHINE_KEY.key(key));
            }
        }
    }

    /** Buffers changes to shared keys until the command returns, so that the command changes each key only once. */
    private final class Shared implements MutableKeys {
        private final KeyOverlay changes;

        Shared(KeyOverlay changes) {
            this.changes = changes;
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            return call.read(new SharedKeyReader(changes), key);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            call.scan(new SharedKeyReader(changes)::scan, range, visitor);
        }

        @Override
        public void put(Bytes key, Bytes value) {
            checkKey(key);
            charge(2 * EntryBudget.changeOf(key) + VALUE_COPIES * value.length());
            changes.put(key, value, 0, find(key));
        }

        @Override
        public void delete(Bytes key) {
            KeyValue kv = find(key);
            if (kv != null) {
                charge(2 * EntryBudget.changeOf(key));
                changes.delete(key, kv.lease());
            }
        }

        @Override
        public String user() {
            return user;
        }

        @Override
        public boolean hasRole(String role) {
            return CommandTransaction.this.hasRole(role);
        }

        private @Nullable KeyValue find(Bytes key) {
            return call.get(() -> changes.get(key, changes.revision()));
        }
    }
}
