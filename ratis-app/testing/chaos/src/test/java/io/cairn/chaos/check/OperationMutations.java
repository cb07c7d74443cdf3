package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.CompactionResponse;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Responses that a correct store would never return. */
final class OperationMutations {
    private OperationMutations() {}

    static Map<String, MutatedHistory.Mutation> all() {
        Map<String, MutatedHistory.Mutation> all = new LinkedHashMap<>();
        all.put("stale read", OperationMutations::staleRead);
        all.put("stale read under a new header", OperationMutations::oldValue);
        all.put("read that lacks a key", OperationMutations::lacksKey);
        all.put("read of a wrong version", OperationMutations::wrongVersion);
        all.put("read from the future", OperationMutations::future);
        all.put("read before the write was called", OperationMutations::writtenLater);
        all.put("lost acknowledged write", OperationMutations::neverHappened);
        all.put("refused write that happened", OperationMutations::refused);
        all.put("swapped revisions", OperationMutations::swapped);
        all.put("wrong previous value of a put", OperationMutations::previous);
        all.put("wrong count of deleted keys", OperationMutations::deleted);
        all.put("txn that took the other branch", OperationMutations::otherBranch);
        all.put("connection that goes back", OperationMutations::goesBack);
        all.put("read of what was compacted", OperationMutations::compacted);
        all.put("refused as compacted", OperationMutations::refusedAsCompacted);
        all.put("refused as of the future", OperationMutations::refusedAsFuture);
        all.put("lease gone early", OperationMutations::leaseGone);
        all.put("lease that outlives its time", OperationMutations::outlived);
        return all;
    }

    private static boolean isPlainRead(Invocation op) {
        return op.request() instanceof RangeRequest range && range.getRevision() == 0 && !range.getSerializable();
    }

    private static RangeResponse readAt(MutatedHistory mutant, Invocation op, long revision) {
        Message bare = new ModelExecution(mutant.evidence.timeline().at(revision), revision + 1).run(op.request());
        return ((RangeResponse) bare)
                .toBuilder().setHeader(SimRequests.header(revision)).build();
    }

    private static Optional<History> staleRead(MutatedHistory mutant) {
        return mutant.anyAcknowledged(
                        op -> isPlainRead(op) && mutant.evidence.observed().before(op.called()) > 2)
                .map(op -> {
                    long seen = mutant.evidence.observed().before(op.called());
                    long revision = seen - 1 - mutant.random.nextInt((int) Math.min(3, seen - 1));
                    return mutant.with(op, MutatedHistory.withResponse(op, readAt(mutant, op, revision)));
                });
    }

    private static Optional<History> oldValue(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> isPlainRead(op)
                        && !old(mutant, op).equals(Responses.of(op).orElseThrow()))
                .map(op -> mutant.with(op, MutatedHistory.withResponse(op, old(mutant, op))));
    }

    private static RangeResponse old(MutatedHistory mutant, Invocation op) {
        long revision = MutatedHistory.revision(op);
        return readAt(mutant, op, Math.max(1, revision - 1)).toBuilder()
                .setHeader(SimRequests.header(revision))
                .build();
    }

    private static Optional<RangeResponse> range(Invocation op) {
        return Responses.of(op).filter(RangeResponse.class::isInstance).map(RangeResponse.class::cast);
    }

    private static Optional<History> lacksKey(MutatedHistory mutant) {
        return mutant.anyAcknowledged(
                        op -> range(op).filter(r -> r.getKvsCount() > 0).isPresent())
                .map(op -> {
                    RangeResponse.Builder less = range(op).orElseThrow().toBuilder();
                    less.removeKvs(mutant.random.nextInt(less.getKvsCount())).setCount(less.getCount() - 1);
                    return mutant.with(op, MutatedHistory.withResponse(op, less.build()));
                });
    }

    private static Optional<History> wrongVersion(MutatedHistory mutant) {
        return mutant.anyAcknowledged(
                        op -> range(op).filter(r -> r.getKvsCount() > 0).isPresent())
                .map(op -> {
                    RangeResponse.Builder wrong = range(op).orElseThrow().toBuilder();
                    KeyValue.Builder kv = wrong.getKvsBuilder(mutant.random.nextInt(wrong.getKvsCount()));
                    kv.setVersion(kv.getVersion() + 1);
                    return mutant.with(op, MutatedHistory.withResponse(op, wrong.build()));
                });
    }

    private static Optional<History> future(MutatedHistory mutant) {
        return mutant.anyAcknowledged(OperationMutations::isPlainRead).map(op -> {
            long beyond = mutant.evidence.log().last() + 1;
            return mutant.with(op, MutatedHistory.withResponse(op, readAt(mutant, op, beyond)));
        });
    }

    private static Optional<History> writtenLater(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> Responses.changed(Responses.of(op).orElseThrow())
                        && mutant.evidence.observed().first(MutatedHistory.revision(op)) < op.returned())
                .map(op -> {
                    long called = mutant.evidence.observed().first(MutatedHistory.revision(op)) + 1;
                    return mutant.with(
                            op, MutatedHistory.timed(op, op.outcome(), called, Math.max(called, op.returned())));
                });
    }

    private static Optional<History> neverHappened(MutatedHistory mutant) {
        return mutant.any(
                        Invocation.class,
                        op -> op.request() instanceof PutRequest
                                && op.outcome() instanceof Completion.Unknown
                                && !mutant.evidence.writers().operations().containsValue(op))
                .map(op -> {
                    long revision = mutant.evidence.observed().before(op.returned()) + mutant.random.nextInt(2);
                    PutResponse lie = PutResponse.newBuilder()
                            .setHeader(SimRequests.header(revision))
                            .build();
                    return mutant.with(op, MutatedHistory.withResponse(op, lie));
                });
    }

    private static Optional<History> refused(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> op.request() instanceof PutRequest)
                .map(op -> mutant.with(
                        op,
                        MutatedHistory.timed(
                                op, new Completion.Refused("UNAVAILABLE", "no"), op.called(), op.returned())));
    }

    private static Optional<History> swapped(MutatedHistory mutant) {
        Optional<Invocation> one = mutant.anyAcknowledged(op -> op.request() instanceof PutRequest);
        Optional<Invocation> other =
                mutant.anyAcknowledged(op -> op.request() instanceof PutRequest && op != one.orElse(null));
        if (one.isEmpty() || other.isEmpty()) {
            return Optional.empty();
        }
        HistoryEntry first = MutatedHistory.withResponse(one.get(), withRevisionOf(one.get(), other.get()));
        HistoryEntry second = MutatedHistory.withResponse(other.get(), withRevisionOf(other.get(), one.get()));
        return Optional.of(mutant.map(f -> f == one.get() ? first : f == other.get() ? second : f));
    }

    private static PutResponse withRevisionOf(Invocation op, Invocation other) {
        PutResponse response = (PutResponse) Responses.of(op).orElseThrow();
        return response.toBuilder()
                .setHeader(SimRequests.header(MutatedHistory.revision(other)))
                .build();
    }

    private static Optional<History> previous(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> op.request() instanceof PutRequest put && put.getPrevKv())
                .map(op -> {
                    PutResponse.Builder put = ((PutResponse) Responses.of(op).orElseThrow()).toBuilder();
                    if (put.hasPrevKv() && mutant.random.nextBoolean()) {
                        put.clearPrevKv();
                    } else {
                        put.getPrevKvBuilder().setVersion(put.getPrevKv().getVersion() + 1);
                    }
                    return mutant.with(op, MutatedHistory.withResponse(op, put.build()));
                });
    }

    private static Optional<History> deleted(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> Responses.of(op).orElseThrow() instanceof DeleteRangeResponse)
                .map(op -> {
                    DeleteRangeResponse right =
                            (DeleteRangeResponse) Responses.of(op).orElseThrow();
                    long wrong = right.getDeleted() > 0 && mutant.random.nextBoolean() ? 0 : right.getDeleted() + 1;
                    return mutant.with(
                            op,
                            MutatedHistory.withResponse(
                                    op, right.toBuilder().setDeleted(wrong).build()));
                });
    }

    private static Optional<History> otherBranch(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> Responses.of(op).orElseThrow() instanceof TxnResponse)
                .map(op -> {
                    TxnResponse right = (TxnResponse) Responses.of(op).orElseThrow();
                    TxnResponse wrong = right.toBuilder()
                            .setSucceeded(!right.getSucceeded())
                            .build();
                    return mutant.with(op, MutatedHistory.withResponse(op, wrong));
                });
    }

    private static Optional<History> goesBack(MutatedHistory mutant) {
        return mutant.anyAcknowledged(op -> op.request() instanceof RangeRequest range
                        && range.getSerializable()
                        && newestBefore(mutant, op) > 2)
                .map(op -> mutant.with(
                        op, MutatedHistory.withResponse(op, readAt(mutant, op, newestBefore(mutant, op) - 1))));
    }

    private static long newestBefore(MutatedHistory mutant, Invocation op) {
        return mutant.history().operations().stream()
                .filter(o -> o.connection() == op.connection() && o.returned() < op.called())
                .filter(o -> Responses.of(o).isPresent() && Responses.isKeyValue(o.request()))
                .mapToLong(MutatedHistory::revision)
                .max()
                .orElse(0);
    }

    private static Optional<History> compacted(MutatedHistory mutant) {
        Optional<Invocation> read = mutant.anyAcknowledged(op -> op.request() instanceof RangeRequest range
                && range.getRevision() > 0
                && range.getRevision() < MutatedHistory.revision(op));
        return read.flatMap(op -> {
            long revision = ((RangeRequest) op.request()).getRevision() + 1;
            // Insert a compaction just before the read.
            Invocation compaction = new Invocation(
                    -1,
                    99,
                    -1,
                    op.peer(),
                    CompactionRequest.newBuilder().setRevision(revision).build(),
                    op.called() - 2,
                    op.called() - 1,
                    new Completion.Acknowledged(CompactionResponse.newBuilder()
                            .setHeader(SimRequests.header(
                                    mutant.evidence.observed().before(op.called())))
                            .build()));
            return Optional.of(mutant.with(op, compaction, op));
        });
    }

    private static Optional<History> refusedAsCompacted(MutatedHistory mutant) {
        return refused(mutant, mutant.evidence.compacted(), "etcdserver: mvcc: required revision has been compacted");
    }

    private static Optional<History> refusedAsFuture(MutatedHistory mutant) {
        return refused(mutant, 0, "etcdserver: mvcc: required revision is a future revision");
    }

    /** Rejects a read of a revision, at or above {@code from}, that had been seen before the read was issued. */
    private static Optional<History> refused(MutatedHistory mutant, long from, String text) {
        return mutant.anyAcknowledged(op -> op.request() instanceof RangeRequest range
                        && range.getRevision() > 0
                        && range.getRevision() >= from
                        && range.getRevision() <= mutant.evidence.observed().before(op.called()))
                .map(op -> {
                    Completion wrong = new Completion.Refused("OUT_OF_RANGE", text);
                    return mutant.with(op, MutatedHistory.timed(op, wrong, op.called(), op.returned()));
                });
    }

    private static Optional<History> leaseGone(MutatedHistory mutant) {
        Map<Long, LeaseHistory> leases = LeaseHistory.all(mutant.history());
        return mutant.anyAcknowledged(op -> Responses.of(op).orElseThrow() instanceof LeaseKeepAliveResponse kept
                        && kept.getTTL() > 0
                        && leases.get(kept.getID()).granted < op.called()
                        && leases.get(kept.getID()).revoked > op.returned()
                        && isSafeWithout(op, kept.getID(), mutant))
                .map(op -> {
                    LeaseKeepAliveResponse right =
                            (LeaseKeepAliveResponse) Responses.of(op).orElseThrow();
                    return mutant.with(
                            op,
                            MutatedHistory.withResponse(
                                    op, right.toBuilder().setTTL(0).build()));
                });
    }

    /** Whether another acknowledged renewal kept the lease alive until this one was acknowledged. */
    private static boolean isSafeWithout(Invocation op, long id, MutatedHistory mutant) {
        History without = mutant.with(op);
        LeaseHistory recorded = LeaseHistory.all(without).get(id);
        return recorded != null && recorded.safeUntil > op.returned();
    }

    /** Someone reads the last state again a minute later, and the keys of a lease are still there. */
    private static Optional<History> outlived(MutatedHistory mutant) {
        boolean isAnyLeft = mutant.evidence.log().state().values().stream().anyMatch(kv -> kv.getLease() != 0);
        List<Invocation> operations = mutant.history().operations();
        Invocation last = operations.get(operations.size() - 1);
        long minute = Duration.ofMinutes(1).toNanos();
        Invocation later = MutatedHistory.timed(last, last.outcome(), last.called() + minute, last.returned() + minute);
        return isAnyLeft ? Optional.of(mutant.with(last, last, later)) : Optional.empty();
    }
}
