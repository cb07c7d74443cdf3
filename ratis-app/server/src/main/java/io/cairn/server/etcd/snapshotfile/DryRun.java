package io.cairn.server.etcd.snapshotfile;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.server.etcd.snapshotfile.bolt.BoltFile;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Decides whether requests would change a key of etcd's database. Loads only the keys that the requests depend on. */
final class DryRun {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

    private final Set<Long> leases;
    private final Set<ByteString> keys = new HashSet<>();
    private final Set<Range> ranges = new HashSet<>();
    private final Map<ByteString, KeyValue> single = new TreeMap<>(ORDER);

    /** The key-values in the requests' ranges, without their values, since a range may cover everything. */
    private final Map<ByteString, KeyValue> inRanges = new TreeMap<>(ORDER);

    private record Range(ByteString key, ByteString end) {
        boolean contains(ByteString other) {
            return ORDER.compare(key, other) <= 0 && (end.equals(NO_END) || ORDER.compare(other, end) < 0);
        }
    }

    private DryRun(Set<Long> leases) {
        this.leases = leases;
    }

    /**
     * Returns true if the requests would change a key, or if that cannot be ruled out.
     *
     * @param leases the IDs of all leases that may have existed when one of the requests was applied
     */
    static boolean changesKeys(List<RequestOp> requests, BoltFile database, Set<Long> leases) throws IOException {
        DryRun run = new DryRun(leases);
        requests.forEach(run::collect);
        database.forEach(Schema.KEY, (row, value) -> run.load(KeyValue.parseFrom(value), Schema.isTombstone(row)));
        return run.changes(requests);
    }

    private void collect(RequestOp op) {
        if (op.hasRequestDeleteRange()) {
            collect(
                    op.getRequestDeleteRange().getKey(),
                    op.getRequestDeleteRange().getRangeEnd());
        }
        TxnRequest txn = op.getRequestTxn();
        txn.getCompareList().forEach(compare -> collect(compare.getKey(), compare.getRangeEnd()));
        txn.getSuccessList().forEach(this::collect);
        txn.getFailureList().forEach(this::collect);
    }

    private void collect(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            keys.add(key);
        } else {
            ranges.add(new Range(key, end));
        }
    }

    private void load(KeyValue kv, boolean deleted) {
        if (keys.contains(kv.getKey())) {
            single.compute(kv.getKey(), (key, before) -> deleted ? null : kv);
        }
        if (ranges.stream().anyMatch(range -> range.contains(kv.getKey()))) {
            inRanges.compute(
                    kv.getKey(),
                    (key, before) ->
                            deleted ? null : kv.toBuilder().clearValue().build());
        }
    }

    private Collection<KeyValue> read(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return single.containsKey(key) ? List.of(single.get(key)) : List.of();
        }
        Range range = new Range(key, end);
        return inRanges.values().stream()
                .filter(kv -> range.contains(kv.getKey()))
                .toList();
    }

    private boolean changes(List<RequestOp> ops) {
        return ops.stream().anyMatch(op -> switch (op.getRequestCase()) {
            case REQUEST_PUT ->
                op.getRequestPut().getLease() == 0
                        || leases.contains(op.getRequestPut().getLease());
            case REQUEST_DELETE_RANGE ->
                !read(
                                op.getRequestDeleteRange().getKey(),
                                op.getRequestDeleteRange().getRangeEnd())
                        .isEmpty();
            case REQUEST_TXN -> changes(op.getRequestTxn());
            default -> false;
        });
    }

    private boolean changes(TxnRequest txn) {
        if (txn.getCompareList().stream()
                .anyMatch(
                        compare -> isOfValue(compare) && !compare.getRangeEnd().isEmpty())) {
            return changes(txn.getSuccessList()) || changes(txn.getFailureList());
        }
        return changes(
                txn.getCompareList().stream().allMatch(this::holds) ? txn.getSuccessList() : txn.getFailureList());
    }

    private static boolean isOfValue(Compare compare) {
        return compare.getTarget() == Compare.CompareTarget.VALUE;
    }

    /**
     * As in etcd, the version, revisions and lease of a missing key are 0, and every comparison of its value is false.
     */
    private boolean holds(Compare compare) {
        Collection<KeyValue> found = read(compare.getKey(), compare.getRangeEnd());
        return found.isEmpty()
                ? !isOfValue(compare) && holds(compare, KeyValue.getDefaultInstance())
                : found.stream().allMatch(kv -> holds(compare, kv));
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        int order = switch (compare.getTarget()) {
            case VALUE -> ORDER.compare(kv.getValue(), compare.getValue());
            case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
            case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
            case LEASE -> Long.compare(kv.getLease(), compare.getLease());
            default -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            default -> true;
        };
    }
}
