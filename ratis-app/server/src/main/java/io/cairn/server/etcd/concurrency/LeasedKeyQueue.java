package io.cairn.server.etcd.concurrency;

import io.cairn.common.Bytes;
import io.cairn.server.etcd.lease.LeaseIds;
import io.cairn.server.etcd.lease.LeaseTimes;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue that implements locks and elections. Each client creates a key that is attached to a lease, and waits until
 * all older keys are deleted.
 */
final class LeasedKeyQueue {
    /** etcd's TTL for the lease granted to callers that supply none. That lease is not kept alive. */
    private static final long OWN_LEASE_SECONDS = 60;

    private static final LeaseIds IDS = new LeaseIds();

    private final ServiceContext context;
    private final LeaseTimes leases;
    private final WatchPump pump;
    private final Caller caller = Caller.ofCall();

    /** Acts on behalf of the current call's caller. */
    LeasedKeyQueue(ServiceContext context, LeaseTimes leases, WatchPump pump) {
        this.context = context;
        this.leases = leases;
        this.pump = pump;
    }

    Caller caller() {
        return caller;
    }

    /** Returns the given lease, or grants a new one if it is 0. */
    CompletableFuture<Long> lease(long requested) {
        if (requested != 0) {
            return CompletableFuture.completedFuture(requested);
        }
        long ttl = Math.max(OWN_LEASE_SECONDS, leases.minTtlSeconds());
        return execute(new LeaseGrant(IDS.next(), ttl))
                .thenApply(outcome -> ((Outcome.Granted) outcome).lease().id());
    }

    /** Proposes the command; fails with the matching error if it is rejected. */
    CompletableFuture<Outcome> execute(Command command) {
        return caller.propose(context.proposals(), command).thenApply(Replies::accepted);
    }

    /**
     * Like {@link #execute}, but continues if the call is cancelled, because other clients wait for the key that the
     * command deletes.
     */
    CompletableFuture<Outcome> release(Command command) {
        return caller.detached().propose(context.proposals(), command).thenApply(Replies::accepted);
    }

    CompletableFuture<Candidates.Found> find(Range range) {
        return query(view -> {
            caller.check(view, new RequiredPermission.Execute(range));
            return Candidates.in(view, range);
        });
    }

    /**
     * Deletes the key of a client that has disconnected, unless it was recreated. If this fails, the key expires with
     * its lease.
     */
    void withdraw(Bytes key, long created) {
        Txn withdraw = new Txn(
                List.of(Candidates.createdAt(key, created)),
                List.of(new DeleteRange(KeyRange.single(key), false)),
                List.of());
        release(withdraw);
    }

    /**
     * A candidate's position in the queue at one revision.
     *
     * @param exists whether the candidate's key still exists; the key is deleted with the lease
     * @param predecessor the newest older candidate, or null if it is this candidate's turn
     */
    private record QueuePosition(
            long revision, boolean exists, @Nullable KeyValue predecessor) {}

    /**
     * Completes with a revision at which no older candidate remains. Watches only the immediate predecessor, so that
     * each deletion wakes one waiter.
     *
     * @param created create revision of the candidate's key
     * @param expiredMessage error message to fail with if that key has been deleted
     * @param cancelled completes when the client cancels the call. The returned future then fails
     */
    CompletableFuture<Long> awaitTurn(
            Candidates candidates, Bytes key, long created, String expiredMessage, CompletableFuture<Void> cancelled) {
        return query(view -> position(view, candidates, key, created)).thenCompose(now -> {
            KeyValue predecessor = now.predecessor();
            if (cancelled.isDone()) {
                return CompletableFuture.failedFuture(new CancellationException("the client disconnected"));
            }
            if (!now.exists()) {
                return CompletableFuture.failedFuture(
                        Status.UNKNOWN.withDescription(expiredMessage).asRuntimeException());
            }
            if (predecessor == null) {
                return CompletableFuture.completedFuture(now.revision());
            }
            return deleted(predecessor.key(), now.revision() + 1, cancelled)
                    .thenCompose(again -> awaitTurn(candidates, key, created, expiredMessage, cancelled));
        });
    }

    private <T> CompletableFuture<T> query(Function<View, T> query) {
        return context.replies().query(context.reads().linearizable(), query);
    }

    private QueuePosition position(View view, Candidates candidates, Bytes key, long created) {
        Range older = candidates.newest(created - 1);
        caller.check(view, new RequiredPermission.Execute(older));
        KeyValue own = Candidates.in(view, Range.of(KeyRange.single(key))).kv();
        boolean exists = own != null && own.createRevision() == created;
        return new QueuePosition(
                view.revision(), exists, Candidates.in(view, older).kv());
    }

    private CompletableFuture<Void> deleted(Bytes key, long from, CompletableFuture<Void> cancelled) {
        KeyWatch.Open watch =
                KeyWatch.open(pump, caller, KeyRange.single(key), from, event -> event.deleted(), () -> true);
        cancelled.thenRun(watch::end);
        return watch.done();
    }
}
