package io.cairn.server.etcd.kv;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.CompactionResponse;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RangeStreamResponse;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.logs.LiteralRetention;
import io.cairn.server.logs.LogAudit;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.rpc.ApiErrors;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.space.PhysicalCompaction;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Outcome;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** etcd's KV service. Handlers run on event loops and never block. */
public final class KvService extends KVGrpc.KVImplBase {
    /**
     * How long a physical compaction call waits for the rows to be deleted, which takes minutes for a huge compaction.
     * A client can set its own deadline.
     */
    private static final long PHYSICAL_WAIT_MINUTES = 10;

    /**
     * The number of latest revisions that count as recent. A read at a recent revision is likely served from memory. A
     * read of an older revision may take several disk reads.
     */
    private static final long RECENT_REVISIONS = 1000;

    private final ServiceContext context;
    private final PhysicalCompaction compaction;

    private final KvCounts counts;
    private final KvResponses responses;
    private final Replies replies;

    /** @param counts the counters for reads; commands are counted where they are applied */
    public KvService(ServiceContext context, PhysicalCompaction compaction, KvCounts counts) {
        this.context = context;
        this.compaction = compaction;
        this.counts = counts;
        this.responses = new KvResponses(context);
        this.replies = context.replies();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
        ApiError error = context.peer().isReadReplica() && !request.getSerializable()
                ? ApiError.LEARNER
                : KvValidation.check(request);
        if (error != null) {
            call.onError(error.exception());
            return;
        }
        Range range = KvRequests.range(request);
        Caller caller = Caller.ofCall();
        CompletableFuture<View> ready = context.view(request.getSerializable(), range.revision());
        if (isLookup(range)) {
            replies.lookUp(ready, call, view -> range(caller, range, view));
        } else {
            replies.encode(ready, call, (view, attempt, out) -> {
                caller.check(view, new RequiredPermission.Execute(range));
                counts.add(new RangeEncoder(view, attempt, context).range(range, out));
            });
        }
    }

    /** Returns whether the read is so cheap that it need not be queued for a read thread. */
    private boolean isLookup(Range range) {
        if (!range.range().isSingle() || range.revision() <= 0) {
            return range.range().isSingle();
        }
        try (View view = context.reads().local()) {
            return range.revision() > view.revision() - RECENT_REVISIONS;
        }
    }

    private RangeResponse range(Caller caller, Range range, View view) {
        caller.check(view, new RequiredPermission.Execute(range));
        return responses.range(counted(view.range(range)));
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> call) {
        ApiError error = KvValidation.check(request);
        Status rejected = error != null ? error.status() : RangeStream.check(request);
        if (rejected != null) {
            call.onError(rejected.asRuntimeException());
            return;
        }
        Range range = KvRequests.range(request);
        Caller caller = Caller.ofCall();
        if (request.getCountOnly()) {
            replies.respond(
                    context.view(request.getSerializable(), range.revision()),
                    replies.reader(),
                    call,
                    view -> RangeStreamResponse.newBuilder()
                            .setRangeResponse(range(caller, range, view))
                            .build());
            return;
        }
        ServerCallStreamObserver<RangeStreamResponse> observer = (ServerCallStreamObserver<RangeStreamResponse>) call;
        RangeStream stream = new RangeStream(context, caller, range, observer);
        observer.setOnReadyHandler(stream::ready);
        stream.begin(context.view(request.getSerializable(), range.revision()));
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> call) {
        if (!context.rejectIfInvalid(call, KvValidation.check(request), request)) {
            write(KvRequests.put(request), call, responses::put);
        }
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> call) {
        if (!context.rejectIfInvalid(call, KvValidation.check(request), request)) {
            write(KvRequests.deleteRange(request), call, responses::deleteRange);
        }
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
        boolean readOnly = TxnValidation.isReadOnly(request);
        ApiError error = TxnValidation.check(request, context.limits().txnOps());
        if (error == null && !readOnly) {
            error = context.limits().checkSize(request);
        }
        if (error != null) {
            call.onError(error.exception());
            return;
        }
        Txn txn = KvRequests.txn(request, context.reads()::versions);
        if (readOnly) {
            read(request, txn, call);
        } else {
            replies.write(LogAudit.of(txn, LiteralRetention.propose(context, txn)), call, responses::txn);
        }
    }

    private void read(TxnRequest request, Txn txn, StreamObserver<TxnResponse> call) {
        Caller caller = Caller.ofCall();
        CompletableFuture<View> ready =
                context.view(TxnValidation.isSerializable(request), TxnValidation.highestRevision(request));
        if (TxnValidation.isOneRange(request) && isLookup((Range) txn.success().get(0))) {
            replies.lookUp(ready, call, view -> {
                caller.check(view, new RequiredPermission.Execute(txn));
                Outcome found =
                        Replies.accepted(view.range((Range) txn.success().get(0)));
                return responses.txn(counted(new Outcome.Txn(view.revision(), true, List.of(found))));
            });
        } else {
            replies.encode(ready, call, (view, attempt, out) -> {
                caller.check(view, new RequiredPermission.Execute(txn));
                counts.add(new RangeEncoder(view, attempt, context).txn(txn, out));
            });
        }
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> call) {
        Caller caller = Caller.ofCall();
        CompletableFuture<Outcome> outcome = caller.propose(context.proposals(), new Compact(request.getRevision()));
        if (request.getPhysical()) {
            outcome = outcome.thenCompose(applied -> afterDeletion(caller, request.getRevision(), applied));
        }
        replies.write(outcome, call, responses::compact);
    }

    /**
     * Waits until the compacted rows are deleted. It also waits if the revision was already compacted, because that
     * compaction may still be deleting rows.
     */
    private CompletableFuture<Outcome> afterDeletion(Caller caller, long revision, Outcome applied) {
        ApiError error = applied instanceof Outcome.Rejected rejected ? ApiErrors.of(rejected.reason()) : null;
        if (error != null && error != ApiError.COMPACTED) {
            return CompletableFuture.completedFuture(applied);
        }
        return compaction
                .done(revision, caller.requester())
                .thenApply(deleted -> applied)
                .orTimeout(PHYSICAL_WAIT_MINUTES, TimeUnit.MINUTES);
    }

    private Outcome counted(Outcome read) {
        counts.add(Replies.accepted(read));
        return read;
    }

    private <R> void write(Command command, StreamObserver<R> call, Function<Outcome, R> response) {
        Caller caller = Caller.ofCall();
        CompletableFuture<Outcome> outcome = caller.propose(context.proposals(), command);
        if (context.reads().tokenKey() != null) {
            outcome = outcome.exceptionally(failure -> {
                throw failed(caller, command, failure);
            });
        }
        replies.write(outcome, call, response);
    }

    /** Returns the exception for a failed write. As in etcd, a permission error takes precedence over NO_SPACE. */
    private RuntimeException failed(Caller caller, Command command, Throwable failure) {
        if (failure instanceof UnavailableException unavailable
                && unavailable.reason() == UnavailableException.Reason.NO_SPACE) {
            try (View view = context.reads().local()) {
                caller.check(view, command.terms().permission());
            }
        }
        return failure instanceof RuntimeException known ? known : new CompletionException(failure);
    }
}
