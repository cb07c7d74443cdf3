package io.cairn.tools.migrate;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Compare;
import io.cairn.client.Compare.Relation;
import io.cairn.client.DeleteOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv.TxnResult;
import io.cairn.client.Leases.LeaseInfo;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.client.Watches.WatchEvent;
import io.cairn.common.Bytes;
import io.cairn.tools.Retry;
import io.cairn.tools.ToolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Replays each revision of the old cluster as one transaction in the new one, so that keys get the same revisions and
 * versions.
 *
 * <p>Transactions are pipelined. Their conditions make each apply only once and only after its predecessor, so they may
 * arrive in any order and be retried after a lost response. Not thread-safe.
 */
final class Replay {
    /**
     * The maximum number of transactions in flight. A cluster batches roughly this many into one Raft entry, so a
     * higher limit gains nothing.
     */
    private static final int IN_FLIGHT_MAX = 64;

    /** The servers' default limit on operations per transaction. */
    static final int OPS_MAX = 128;

    /** The advice for a copy that has diverged. Such a copy is useless, because revisions cannot be rolled back. */
    static final String START_OVER =
            "start over: stop the new cluster, move its data away, and import a new snapshot of the"
                    + " old one with --bump-revision=0 --no-mark-compacted (start-cluster.sh: --exact)";

    private final CairnClient target;
    private final MigrationEndpoints clusters;
    private final CopiedLeases leases;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private long revision;
    private long sentRevision;
    private @Nullable Change last;

    private record Sent(Change change, Txn txn, CompletableFuture<TxnResult> response) {}

    /** @param revision the revision of the new cluster */
    Replay(MigrationEndpoints clusters, CopiedLeases leases, long revision) {
        this.clusters = clusters;
        this.leases = leases;
        this.target = clusters.target();
        this.revision = revision;
        this.sentRevision = revision;
    }

    /** The revision up to which both clusters are known to match. */
    long revision() {
        return revision;
    }

    /** Starts writing a change, and may return before it is written; {@link #settle} waits for the write. */
    void write(Change change) throws InterruptedException {
        if (change.revision() != sentRevision + 1) {
            throw diverged("the old cluster went from revision " + sentRevision + " to " + change.revision());
        }
        if (change.events().size() > OPS_MAX) {
            settle();
            writeLarge(change);
        } else {
            if (inFlight.size() == IN_FLIGHT_MAX) {
                settleFirst();
            }
            if ((last != null && put(last).isEmpty()) || hidesOneInFlight(change)) {
                settle();
            }
            Txn txn = txn(change, change.events().stream().map(Replay::op).toList());
            inFlight.add(new Sent(change, txn, target.kv().async().commit(txn)));
        }
        sentRevision = change.revision();
        last = change;
    }

    /** Waits until everything is written. */
    void settle() throws InterruptedException {
        while (!inFlight.isEmpty()) {
            settleFirst();
        }
    }

    private void settleFirst() throws InterruptedException {
        Sent first = inFlight.element();
        TxnResult result = response(first);
        if (result != null && result.succeeded()) {
            inFlight.remove();
            reached(first.change(), result.header().revision());
        } else {
            resend();
        }
    }

    /** Waits for the response to a transaction. Returns null if the transaction has to be sent again. */
    private static @Nullable TxnResult response(Sent sent) throws InterruptedException {
        try {
            return sent.response().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CairnException failure
                    && !failure.isTransient()
                    && !Retry.exceedsLimit(failure)) {
                throw failure;
            }
            return null;
        }
    }

    /** After a failure, resends the in-flight transactions one at a time. */
    private void resend() throws InterruptedException {
        for (Sent sent : inFlight) {
            response(sent);
        }
        while (!inFlight.isEmpty()) {
            Sent sent = inFlight.remove();
            commit(sent.change(), sent.txn());
        }
    }

    private void commit(Change change, Txn txn) throws InterruptedException {
        TxnResult result;
        try {
            result = clusters.retry().untilResponse(() -> target.kv().commit(txn));
        } catch (CairnException failure) {
            if (!Retry.exceedsLimit(failure)) {
                throw failure;
            }
            writeWithoutConditions(change);
            return;
        }
        // If the conditions failed and the new cluster has already reached the change's revision, an earlier attempt
        // was applied. Later changes may have been applied too.
        if (result.succeeded() || result.header().revision() < change.revision()) {
            reached(change, result.header().revision());
        } else {
            revision = change.revision();
        }
    }

    /**
     * Writes a change without conditions, because they would make the request exceed the new cluster's limits. No other
     * write is in flight, so the cluster's revision shows whether an attempt was applied. If a delayed attempt is
     * applied a second time, the write of the next change detects the extra revision.
     */
    private void writeWithoutConditions(Change change) throws InterruptedException {
        try {
            Runnable write = smallestRequest(change);
            reached(change, clusters.retry().untilResponse(() -> {
                if (MigrationEndpoints.revisionNow(target) == change.revision() - 1) {
                    write.run();
                }
                return MigrationEndpoints.revisionNow(target);
            }));
        } catch (CairnException failure) {
            throw Retry.exceedsLimit(failure) ? beyondLimits(change, failure) : failure;
        }
    }

    private Runnable smallestRequest(Change change) throws InterruptedException {
        WatchEvent first = change.events().get(0);
        KeyValue kv = first.kv();
        if (change.events().size() == 1) {
            return first.deleted()
                    ? () -> target.kv().delete(KeyRange.key(kv.key()), DeleteOptions.DEFAULTS)
                    : () -> target.kv().put(kv.key(), kv.value(), PutOptions.DEFAULTS.lease(kv.lease()));
        }
        Op[] ops = new DeletedRanges(clusters).operations(change, Replay::op).toArray(Op[]::new);
        return () -> target.kv().commit(Txn.when().then(ops));
    }

    private static ToolException beyondLimits(Change change, CairnException failure) {
        long bytes = change.events().stream()
                .mapToLong(
                        event -> event.kv().key().length() + event.kv().value().length())
                .sum();
        return new ToolException("the new cluster rejects revision " + change.revision() + ", which changes "
                + change.events().size()
                + " keys with " + bytes + " bytes: " + failure.getMessage()
                + ". Restart its peers with a higher"
                + " --max-request-bytes or --max-txn-ops, and run migrate again; it resumes from here");
    }

    private void reached(Change change, long now) {
        if (now != change.revision()) {
            throw diverged("another client wrote to the new cluster, or a lease expired there: it is at revision " + now
                    + " instead of " + change.revision());
        }
        revision = now;
    }

    private static ToolException diverged(String why) {
        return new ToolException(why + "; " + START_OVER);
    }

    /**
     * Returns whether the change deletes the key that proves an in-flight transaction was applied. That transaction
     * would be applied twice if its response were lost.
     */
    private boolean hidesOneInFlight(Change change) {
        Set<Bytes> deleted = new HashSet<>();
        change.events().stream()
                .filter(WatchEvent::deleted)
                .forEach(event -> deleted.add(event.kv().key()));
        return !deleted.isEmpty()
                && inFlight.stream()
                        .flatMap(sent -> put(sent.change()).stream())
                        .anyMatch(kv -> deleted.contains(kv.key()));
    }

    private Txn txn(Change change, List<Op> ops) {
        List<Compare> conditions = new ArrayList<>();
        conditions.add(put(change)
                .map(kv -> Compare.modRevision(kv.key(), Relation.LESS, change.revision()))
                .orElseGet(() -> Compare.exists(change.events().get(0).kv().key())));
        if (last != null) {
            put(last).ifPresent(kv -> conditions.add(Compare.modRevision(kv.key(), Relation.EQUAL, kv.modRevision())));
        }
        return Txn.when(conditions.toArray(Compare[]::new)).then(ops.toArray(Op[]::new));
    }

    /**
     * Returns the first key that the change put. That key's modification revision proves whether the change was
     * applied. A deleted key cannot prove this, because the key may be absent only because an earlier change has not
     * been written yet.
     */
    private static Optional<KeyValue> put(Change change) {
        return change.events().stream()
                .filter(event -> !event.deleted())
                .findFirst()
                .map(WatchEvent::kv);
    }

    private static Op op(WatchEvent event) {
        KeyValue kv = event.kv();
        return event.deleted()
                ? Op.delete(KeyRange.key(kv.key()), DeleteOptions.DEFAULTS)
                : Op.put(kv.key(), kv.value(), PutOptions.DEFAULTS.lease(kv.lease()));
    }

    /**
     * Writes a change with more keys than a transaction may have operations. Only lease revocations, lease expiry and
     * range deletes produce such changes.
     */
    private void writeLarge(Change change) throws InterruptedException {
        Optional<Long> lease = endedLease(change);
        if (lease.isPresent()) {
            leases.end(lease.get());
            reached(change, clusters.targetRevision());
        } else {
            commit(change, txn(change, new DeletedRanges(clusters).operations(change, Replay::op)));
        }
    }

    /** The lease to which exactly the deleted keys of the change are attached, if there is such a lease. */
    private Optional<Long> endedLease(Change change) throws InterruptedException {
        List<Bytes> keys =
                change.events().stream().map(event -> event.kv().key()).sorted().toList();
        long lease = clusters.retry()
                .untilResponse(() -> target.kv().get(keys.get(0)))
                .map(KeyValue::lease)
                .orElse(0L);
        if (lease == 0 || !change.events().stream().allMatch(WatchEvent::deleted)) {
            return Optional.empty();
        }
        LeaseInfo info = clusters.retry().untilResponse(() -> target.leases().timeToLive(lease, true));
        return info.keys().stream().sorted().toList().equals(keys) ? Optional.of(lease) : Optional.empty();
    }
}
