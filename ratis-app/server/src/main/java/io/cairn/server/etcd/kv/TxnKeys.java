package io.cairn.server.etcd.kv;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one branch of a transaction changes, and etcd's rule for them: no key is put twice, and no key is put
 * that the same branch deletes. For example, a branch that puts {@code a} and also deletes the range from {@code a} to
 * {@code c} is invalid.
 *
 * <p>The keys of both branches of a nested transaction count toward the enclosing branch. Those two branches may put
 * the same key, because only one of them runs.
 *
 * <p>A delete in a nested transaction conflicts with the puts of the enclosing branch, and with the puts of later
 * nested transactions. As in etcd, it does not conflict with the puts of earlier nested transactions.
 */
final class TxnKeys {
    /**
     * The maximum number of key checks per request, which bounds the work that an unauthenticated client can cause. A
     * nested put is checked once for each enclosing transaction. etcd has no such limit, but even 10,000 puts at the
     * maximum depth stay below it.
     */
    private static final int CHECKS_MAX = 2_000_000;

    private final Set<ByteString> puts = new HashSet<>();
    private final DeletedKeys deletes = new DeletedKeys();
    private final AtomicInteger checks;

    /** @param checks the number of key checks so far, across the whole request */
    private TxnKeys(AtomicInteger checks) {
        this.checks = checks;
    }

    /** Returns the error, or null if valid. The transaction must already have passed the other checks. */
    static @Nullable ApiError check(TxnRequest request) {
        if (isSimple(request.getSuccessList()) && isSimple(request.getFailureList())) {
            return null;
        }
        AtomicInteger checks = new AtomicInteger();
        if (of(request.getSuccessList(), checks) != null && of(request.getFailureList(), checks) != null) {
            return null;
        }
        return checks.get() > CHECKS_MAX ? ApiError.TOO_MANY_OPERATIONS : ApiError.DUPLICATE_KEY;
    }

    /**
     * Returns whether the branch has at most one operation, which is not nested. Such a branch cannot conflict. Nearly
     * all real transactions have this shape.
     */
    private static boolean isSimple(List<RequestOp> branch) {
        return branch.isEmpty() || branch.size() == 1 && !branch.get(0).hasRequestTxn();
    }

    /**
     * Returns the keys of a branch, or null if the branch breaks the rule for duplicate keys or is too expensive to
     * check.
     */
    private static @Nullable TxnKeys of(List<RequestOp> branch, AtomicInteger checks) {
        TxnKeys keys = new TxnKeys(checks);
        for (RequestOp op : branch) {
            if (op.hasRequestDeleteRange()) {
                keys.deletes.add(op.getRequestDeleteRange());
            }
        }
        for (RequestOp op : branch) {
            if (op.hasRequestTxn() && !keys.addNested(op.getRequestTxn())) {
                return null;
            }
        }
        for (RequestOp op : branch) {
            if (op.hasRequestPut() && !keys.addPut(op.getRequestPut().getKey())) {
                return null;
            }
        }
        return keys;
    }

    private boolean addNested(TxnRequest nested) {
        TxnKeys success = of(nested.getSuccessList(), checks);
        TxnKeys failure = of(nested.getFailureList(), checks);
        if (success == null || failure == null) {
            return false;
        }
        for (ByteString key : success.puts) {
            if (!addPut(key)) {
                return false;
            }
        }
        for (ByteString key : failure.puts) {
            if (!success.puts.contains(key) && !addPut(key)) {
                return false;
            }
        }
        deletes.addAll(success.deletes);
        deletes.addAll(failure.deletes);
        return true;
    }

    private boolean addPut(ByteString key) {
        return checks.incrementAndGet() <= CHECKS_MAX && !deletes.contains(key) && puts.add(key);
    }

    /**
     * A set of keys as disjoint half-open intervals, so that a transaction with many deletes and many puts is checked
     * in O(n log n) time.
     */
    static final class DeletedKeys {
        private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
        private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

        /** Maps start (inclusive) to end (exclusive); no two overlap or touch. */
        private final TreeMap<ByteString, ByteString> intervals = new TreeMap<>(ORDER);

        /**
         * Adds the keys of a delete. The range end is taken literally, so an open end (one zero byte) gives an empty
         * interval. etcd does not detect the puts that such a delete covers, and its clients may rely on that.
         */
        void add(DeleteRangeRequest delete) {
            ByteString key = delete.getKey();
            add(key, delete.getRangeEnd().isEmpty() ? key.concat(ZERO) : delete.getRangeEnd());
        }

        void addAll(DeletedKeys other) {
            other.intervals.forEach(this::add);
        }

        boolean contains(ByteString key) {
            Map.Entry<ByteString, ByteString> below = intervals.floorEntry(key);
            return below != null && ORDER.compare(key, below.getValue()) < 0;
        }

        private void add(ByteString start, ByteString end) {
            if (ORDER.compare(start, end) >= 0) {
                return;
            }
            ByteString first = start;
            ByteString last = end;
            for (Map.Entry<ByteString, ByteString> near = intervals.floorEntry(end);
                    near != null && ORDER.compare(near.getValue(), start) >= 0;
                    near = intervals.floorEntry(end)) {
                first = BinaryOperator.minBy(ORDER).apply(first, near.getKey());
                last = BinaryOperator.maxBy(ORDER).apply(last, near.getValue());
                intervals.remove(near.getKey());
            }
            intervals.put(first, last);
        }
    }
}
