package io.cairn.store.kv;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.engine.Overlay;
import io.cairn.store.engine.State;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.KeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads, writes and compacts keys as etcd does. An operation that is rejected throws a {@link CommandRejectedException}.
 */
public record KvRules(Overlay state, EntryBudget budget) {
    /** Overhead of a {@link KeyValue}, excluding key and value. */
    private static final long KEY_VALUE_BYTES = 128;

    public Outcome range(Range range) {
        return Query.run(state, range, this::take, budget::examined);
    }

    public Outcome put(Put put) {
        if (put.lease() != 0 && state.leases().get(put.lease()) == null) {
            throw new CommandRejectedException(Reason.LEASE_NOT_FOUND);
        }
        KeyValue previous = state.current(put.key(), put.prevKv() || put.ignoreValue());
        if (previous == null && (put.ignoreValue() || put.ignoreLease())) {
            throw new CommandRejectedException(Reason.KEY_NOT_FOUND);
        }
        Bytes value = put.value();
        if (previous != null && put.ignoreValue()) {
            value = previous.value();
            // The value is held twice, in the change and in its row. A value that the command carries needs no charge,
            // because the entry's size already bounds it.
            budget.take(2L * value.length());
        }
        if (previous != null && put.prevKv()) {
            take(previous);
        }
        long lease = previous != null && put.ignoreLease() ? previous.lease() : put.lease();
        state.put(put.key(), value, lease, previous);
        return new Outcome.Put(state.revision(), put.prevKv() ? previous : null);
    }

    public Outcome delete(DeleteRange delete) {
        List<KeyValue> previous = new ArrayList<>();
        long count = 0;
        if (delete.range().isSingle()) {
            KeyValue kv = state.current(delete.range().start(), delete.prevKv());
            if (kv != null) {
                delete(kv, delete.prevKv(), previous);
                count++;
            }
        } else {
            try (State.Cursor cursor = state.cursor(delete.range(), state.revision())) {
                while (cursor.next()) {
                    KeyValue kv = cursor.current(delete.prevKv());
                    budget.take(EntryBudget.changeOf(kv.key()));
                    delete(kv, delete.prevKv(), previous);
                    count++;
                }
            }
        }
        return new Outcome.Deleted(state.revision(), count, previous);
    }

    private void delete(KeyValue kv, boolean kept, List<KeyValue> previous) {
        if (kept) {
            take(kv);
            previous.add(kv);
        }
        state.delete(kv.key(), kv.lease());
    }

    public Outcome compact(Compact compact) {
        if (compact.revision() <= state.compactedRevision()) {
            throw new CommandRejectedException(Reason.COMPACTED);
        }
        if (compact.revision() > state.revision()) {
            throw new CommandRejectedException(Reason.FUTURE_REVISION);
        }
        state.compact(compact.revision());
        return new Outcome.Compacted(state.revision());
    }

    private void take(KeyValue kv) {
        budget.take(KEY_VALUE_BYTES + kv.key().length() + kv.value().length());
    }
}
