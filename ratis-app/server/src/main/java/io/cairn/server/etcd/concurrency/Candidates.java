package io.cairn.server.etcd.concurrency;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.keys.Compare;
import io.cairn.store.keys.Range;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the contenders for a lock or election: the name, a slash, and the lease id in hex. The oldest key wins.
 *
 * @param range the range that covers all candidates' keys
 */
record Candidates(Bytes prefix, KeyRange range) {
    private static final byte SLASH = '/';

    /** The result of a lookup. */
    record Found(long revision, @Nullable KeyValue kv) {}

    static Candidates of(Bytes name) {
        byte[] prefix = Arrays.copyOf(name.unsafeArray(), name.length() + 1);
        prefix[name.length()] = SLASH;
        byte[] end = prefix.clone();
        end[name.length()]++;
        return new Candidates(Bytes.unsafeWrap(prefix), new KeyRange(Bytes.unsafeWrap(prefix), Bytes.unsafeWrap(end)));
    }

    Bytes key(long lease) {
        byte[] id = Bytes.utf8(Long.toString(lease, 16)).unsafeArray();
        byte[] key = Arrays.copyOf(prefix.unsafeArray(), prefix.length() + id.length);
        System.arraycopy(id, 0, key, prefix.length(), id.length);
        return Bytes.unsafeWrap(key);
    }

    Range oldest() {
        return byAge(Range.Order.ASCEND, 0);
    }

    /**
     * Returns the read that finds the newest candidate up to a create revision.
     *
     * @param maxCreated the maximum create revision, inclusive
     */
    Range newest(long maxCreated) {
        return byAge(Range.Order.DESCEND, maxCreated);
    }

    private Range byAge(Range.Order order, long maxCreated) {
        return new Range(range, 1, 0, order, Range.Target.CREATE, false, false, 0, 0, 0, maxCreated);
    }

    static Compare createdAt(Bytes key, long revision) {
        return new Compare(KeyRange.single(key), Compare.Result.EQUAL, Compare.Target.CREATE, revision, Bytes.EMPTY);
    }

    static Found in(View view, Range range) {
        return new Found(view.revision(), first(view.range(range)));
    }

    /** Returns the first key-value of a range's outcome, or null if the range found nothing. */
    static @Nullable KeyValue first(Outcome outcome) {
        List<KeyValue> kvs = ((Outcome.Range) outcome).kvs();
        return kvs.isEmpty() ? null : kvs.get(0);
    }
}
