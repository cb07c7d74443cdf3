package io.cairn.store.keys;

import io.cairn.store.command.Operation;
import io.cairn.store.command.Scope;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The branches that a transaction takes. They are chosen and validated before any of its operations runs.
 *
 * @param nested plans of the transactions inside the branch taken, in order
 */
public record TxnPlan(boolean succeeded, List<Operation> operations, List<TxnPlan> nested) {
    /** The heap overhead of an operation in a transaction: the decoded operation, its change and its outcome. */
    private static final long OPERATION_BYTES = 512;

    /**
     * Evaluates the guards of a transaction and of the nested transactions in the branch taken.
     *
     * @param examined called for each key that a comparison of a range examines. It may throw to abort.
     */
    public static TxnPlan of(KeyState before, Txn txn, Runnable examined) {
        boolean succeeded = true;
        for (Compare compare : txn.compares()) {
            if (!holds(before, compare, examined)) {
                succeeded = false;
                break;
            }
        }
        List<Operation> operations = succeeded ? txn.success() : txn.failure();
        List<TxnPlan> nested = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation instanceof Txn inner) {
                nested.add(of(before, inner, examined));
            }
        }
        return new TxnPlan(succeeded, operations, nested);
    }

    /** Returns why the transaction is rejected, or null. As in etcd 3.7, the first failing operation decides. */
    public @Nullable Reason rejection(KeyState before) {
        Iterator<TxnPlan> plans = nested.iterator();
        for (Operation operation : operations) {
            Reason reason = null;
            if (operation instanceof Put put) {
                reason = rejection(put, before);
            } else if (operation instanceof Range range) {
                reason = rejection(range, before);
            } else if (operation instanceof Txn) {
                reason = plans.next().rejection(before);
            }
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    Outcome run(Scope scope) {
        List<Outcome> outcomes = new ArrayList<>(operations.size());
        Iterator<TxnPlan> plans = nested.iterator();
        for (Operation operation : operations) {
            // An operation takes only a few bytes in the entry, but nested transactions can hold 100,000 of them.
            scope.budget().take(OPERATION_BYTES);
            outcomes.add(operation instanceof Txn ? plans.next().run(scope) : operation.apply(scope));
        }
        return new Outcome.Txn(scope.revision(), succeeded, outcomes);
    }

    private static @Nullable Reason rejection(Put put, KeyState state) {
        if (put.lease() != 0 && state.leases().get(put.lease()) == null) {
            return Reason.LEASE_NOT_FOUND;
        }
        boolean needsKey = put.ignoreValue() || put.ignoreLease();
        return needsKey && state.withoutValue(put.key()) == null ? Reason.KEY_NOT_FOUND : null;
    }

    private static @Nullable Reason rejection(Range range, KeyState before) {
        if (range.revision() > before.revision()) {
            return Reason.FUTURE_REVISION;
        }
        return range.revision() != 0 && range.revision() < before.compactedRevision() ? Reason.COMPACTED : null;
    }

    private static boolean holds(KeyState state, Compare compare, Runnable examined) {
        boolean ofValue = compare.target() == Compare.Target.VALUE;
        if (compare.range().isSingle()) {
            return holds(compare, state.current(compare.range().start(), ofValue));
        }
        boolean any = false;
        try (KeyState.Cursor cursor = state.cursor(compare.range(), state.revision())) {
            while (cursor.next()) {
                any = true;
                examined.run();
                if (!holds(compare, cursor.current(ofValue))) {
                    return false;
                }
            }
        }
        return any || holds(compare, null);
    }

    private static boolean holds(Compare compare, @Nullable KeyValue kv) {
        if (compare.target() == Compare.Target.VALUE && kv == null) {
            return false;
        }
        int order = order(compare, kv);
        return switch (compare.result()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
            case UNRECOGNIZED -> true;
        };
    }

    private static int order(Compare compare, @Nullable KeyValue kv) {
        return switch (compare.target()) {
            case VERSION -> Long.compare(kv == null ? 0 : kv.version(), compare.number());
            case CREATE -> Long.compare(kv == null ? 0 : kv.createRevision(), compare.number());
            case MOD -> Long.compare(kv == null ? 0 : kv.modRevision(), compare.number());
            case LEASE -> Long.compare(kv == null ? 0 : kv.lease(), compare.number());
            case VALUE -> kv == null ? 0 : kv.value().compareTo(compare.value());
            case UNRECOGNIZED -> 0;
        };
    }
}
