package io.cairn.client;

import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.QueryResponse;
import io.cairn.api.session.SessionGrpc;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Batches;
import io.cairn.client.internal.CallQueue;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Deadline;
import io.cairn.client.internal.Failover.Effect;
import io.cairn.client.internal.LeaderSearch;
import io.cairn.client.internal.PendingCall;
import io.cairn.client.internal.Pipeline;
import io.cairn.client.internal.Protocol;
import io.cairn.client.internal.SessionPool;
import io.cairn.client.internal.SessionPool.Session;
import io.cairn.client.internal.SingleRequests;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the reads and writes of {@link Kv} and {@link Log} with backpressure. Small requests pass through a {@link Pipeline}, where they may share a message. Writes use a session if the cluster
 * supports sessions.
 */
final class KvCalls {
    private final Calls calls;
    private final boolean exactlyOnce;
    private final Tracing tracing;
    private final SessionPool sessions;
    private final LeaderSearch leader;
    private final CallQueue reads;
    private final CallQueue writes;
    private final Batches batches;
    private final Pipeline readPipeline;
    private final Pipeline writePipeline;

    private final Protocol<RangeRequest, RangeResponse> gets = new SingleRequests<>(
            (get, due) -> read(KVGrpc.getRangeMethod(), get, due),
            BatchedRequest.Builder::setRange,
            BatchedResult::getRange);
    private final Protocol<QueryRequest, QueryResponse> queries = new SingleRequests<>(
            (query, due) -> read(MachineGrpc.getQueryMethod(), query, due),
            BatchedRequest.Builder::setQuery,
            BatchedResult::getQuery);
    private final Protocol<ReadRequest, ReadResponse> pages = new SingleRequests<>(
            (page, due) -> read(LogGrpc.getReadMethod(), page, due),
            BatchedRequest.Builder::setRead,
            BatchedResult::getRead);
    private final Protocol<PutRequest, PutResponse> puts = new SingleRequests<>(
            (put, due) -> write(KVGrpc.getPutMethod(), SessionGrpc.getPutMethod(), put, due),
            BatchedRequest.Builder::setPut,
            BatchedResult::getPut);
    private final Protocol<DeleteRangeRequest, DeleteRangeResponse> deletes =
            new SingleRequests<>(this::delete, BatchedRequest.Builder::setDeleteRange, BatchedResult::getDeleteRange);
    private final Protocol<TxnRequest, TxnResponse> txns =
            new SingleRequests<>(this::commit, BatchedRequest.Builder::setTxn, BatchedResult::getTxn);

    KvCalls(Calls calls, boolean exactlyOnce, Tracing tracing) {
        this.tracing = tracing;
        this.calls = calls;
        this.exactlyOnce = exactlyOnce;
        this.sessions = new SessionPool(calls);
        this.leader = new LeaderSearch(calls);
        this.reads = new CallQueue(calls.requestTimeout(), false);
        this.writes = new CallQueue(calls.requestTimeout(), true);
        this.batches = new Batches(calls);
        this.readPipeline = pipeline(
                false,
                Batches.READS_MAX,
                (batch, series, due) -> batches.watch(read(BatchGrpc.getReadMethod(), batch, due)));
        this.writePipeline = pipeline(
                true,
                Batches.WRITES_MAX,
                (batch, series, due) -> batches.watch(write(BatchGrpc.getWriteMethod(), batch, series, due)));
    }

    private Pipeline pipeline(boolean ofWrites, int requestsMax, Pipeline.Sender sender) {
        return new Pipeline(
                calls.requestTimeout(),
                () -> sessions.new Series(),
                new Pipeline.Batching(ofWrites, requestsMax, batches::support, sender));
    }

    Tracing tracing() {
        return tracing;
    }

    private Deadline due() {
        return Deadline.after(calls.requestTimeout());
    }

    private <Q, A> CompletableFuture<A> read(MethodDescriptor<Q, A> method, Q request, Deadline due) {
        return reads.submit(
                due, deadline -> calls.anywhere(method, request, Metadata::new, Effect.NONE, deadline.left()));
    }

    /** @param headers the headers of a serializable query */
    CompletableFuture<QueryResponse> query(QueryRequest request, Supplier<Metadata> headers) {
        return request.getSerializable()
                ? read(MachineGrpc.getQueryMethod(), request, headers)
                : readPipeline.add(queries, request);
    }

    <Q, A> CompletableFuture<A> read(MethodDescriptor<Q, A> method, Q request) {
        return read(method, request, due());
    }

    <Q, A> CompletableFuture<A> read(MethodDescriptor<Q, A> method, Q request, Supplier<Metadata> headers) {
        return reads.submit(deadline -> calls.anywhere(method, request, headers, Effect.NONE, deadline.left()));
    }

    /** Only a read of one whole log may share a batch, because the others scan. */
    CompletableFuture<ReadResponse> read(ReadRequest request) {
        return request.hasLog() && request.getTag().isEmpty()
                ? readPipeline.add(pages, request)
                : read(LogGrpc.getReadMethod(), request);
    }

    CompletableFuture<RangeResponse> read(KeyRange range, GetOptions options) {
        RangeRequest request = options.request(range);
        boolean lookup = request.getRangeEnd().isEmpty() && request.getRevision() <= 0;
        return lookup && !request.getSerializable() && options.minRevision() <= 0
                ? readPipeline.add(gets, request)
                : reads.submit(deadline -> read(request, options, deadline));
    }

    /**
     * Reads a range. If the peer is behind the required revision, this method retries with a linearizable read, which
     * waits for the peer to catch up.
     */
    private CompletableFuture<RangeResponse> read(RangeRequest request, GetOptions options, Deadline deadline) {
        PendingCall<RangeResponse> result = new PendingCall<>(false);
        result.after(
                calls.anywhere(KVGrpc.getRangeMethod(), request, options::headers, Effect.NONE, deadline.left()),
                (response, failure) -> {
                    if (failure != null || response.getHeader().getRevision() >= options.minRevision()) {
                        result.finish(response, failure);
                    } else if (request.getSerializable()) {
                        result.finishWith(
                                read(request.toBuilder().setSerializable(false).build(), options, deadline));
                    } else {
                        String message = "the cluster has not reached revision " + options.minRevision();
                        result.completeExceptionally(
                                new CairnException(Kind.FUTURE_REVISION, Applied.NO, message, null));
                    }
                });
        return result;
    }

    /** Sends a write through its session RPC if a session is used, and otherwise through its plain RPC. */
    private <Q, A> CompletableFuture<A> write(
            MethodDescriptor<Q, A> plain, MethodDescriptor<Q, A> inSession, Q request, Deadline due) {
        return writes.submit(due, deadline -> new Write<>(plain, inSession, request, null, deadline).start());
    }

    CompletableFuture<PutResponse> put(PutRequest request) {
        return writePipeline.add(puts, request);
    }

    CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return request.getRangeEnd().isEmpty() ? writePipeline.add(deletes, request) : delete(request, due());
    }

    private CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request, Deadline due) {
        return write(KVGrpc.getDeleteRangeMethod(), SessionGrpc.getDeleteRangeMethod(), request, due);
    }

    /** Sends a write that is applied after the earlier ones with the same protocol and name; see {@link Pipeline}. */
    <Q, A> CompletableFuture<A> inOrder(Protocol<Q, A> protocol, String name, Q request, boolean blocking) {
        return writePipeline.add(protocol, name, request, blocking);
    }

    CompletableFuture<TxnResponse> commit(TxnRequest txn) {
        boolean small = txn.getCompareList().stream()
                        .allMatch(compare -> compare.getRangeEnd().isEmpty())
                && txn.getSuccessList().stream().allMatch(KvCalls::mayShareBatch)
                && txn.getFailureList().stream().allMatch(KvCalls::mayShareBatch);
        return small ? writePipeline.add(txns, txn) : commit(txn, due());
    }

    /** Returns false for an operation that would end a batch, or whose cost the size of its request does not show. */
    private static boolean mayShareBatch(RequestOp op) {
        return switch (op.getRequestCase()) {
            case REQUEST_PUT, REQUEST_APPEND, REQUEST_SUBMIT, REQUEST_MOVE_CURSOR, REQUEST_SETTLE_JOBS -> true;
            case REQUEST_RANGE -> op.getRequestRange().getRangeEnd().isEmpty();
            case REQUEST_DELETE_RANGE ->
                op.getRequestDeleteRange().getRangeEnd().isEmpty();
            case REQUEST_TXN,
                    REQUEST_TRIM,
                    REQUEST_RETAIN,
                    REQUEST_REDACT,
                    REQUEST_CANCEL_APPEND,
                    REQUEST_DELETE_LOG,
                    REQUEST_NOT_SET -> false;
        };
    }

    private CompletableFuture<TxnResponse> commit(TxnRequest txn, Deadline due) {
        return write(KVGrpc.getTxnMethod(), SessionGrpc.getTxnMethod(), txn, due);
    }

    CompletableFuture<TxnResponse> write(Txn txn) {
        List<Cursor.Move> firstTried;
        try {
            firstTried = Cursor.Move.begin(txn.moves(null));
        } catch (CairnException wouldSkipRecords) {
            return CompletableFuture.failedFuture(wouldSkipRecords);
        }
        PendingCall<TxnResponse> result = new PendingCall<>(true);
        result.after(commit(txn.traced(tracing.current()).request()), (response, failure) -> {
            boolean responseLost = failure instanceof CairnException known && known.applied() == Applied.YES;
            if (responseLost && txn.hasBranches()) {
                String message = "the transaction ran, but its response was lost, so it is unknown which branch ran";
                result.completeExceptionally(new CairnException(Kind.RESPONSE_LOST, Applied.UNKNOWN, message, null));
                return;
            }
            if (failure == null || responseLost) {
                txn.moves(response).forEach(Cursor.Move::succeeded);
                firstTried.forEach(Cursor.Move::withdraw);
            }
            result.finish(response, explained(failure, txn));
        });
        return result;
    }

    /** Replaces the misleading error that a server returns for an operation that it does not support. */
    private static @Nullable Throwable explained(@Nullable Throwable failure, Txn txn) {
        if (failure instanceof CairnException known
                && ApiError.KEY_NOT_FOUND.text().equals(known.getMessage())
                && txn.needsCairn()) {
            String message = "the server has neither logs nor state machines: it is etcd or an older Cairn";
            return new CairnException(Kind.UNIMPLEMENTED, known.applied(), message, known);
        }
        return failure;
    }

    /** Sends a write through an RPC that takes a request id but does not require one. */
    <Q, A> CompletableFuture<A> write(MethodDescriptor<Q, A> method, Q request) {
        return write(method, method, request, due());
    }

    /** Sends the next write of a {@link SessionPool.Series}, whose writes must not be reordered. */
    <Q, A> CompletableFuture<A> write(
            MethodDescriptor<Q, A> method, Q request, SessionPool.Series series, Deadline due) {
        leader.written();
        return writes.submit(due, deadline -> new Write<>(method, method, request, series, deadline).start());
    }

    /**
     * Sends the next write of a series while its earlier writes are in flight; see {@link Calls#pipeline}. Returns null if that is not possible now. The
     * write needs no slot in the queue of calls, because the series has one.
     */
    <Q, A> @Nullable Supplier<CompletableFuture<A>> pipeline(
            MethodDescriptor<Q, A> method, Q request, SessionPool.Series series, Deadline deadline) {
        Session session = series.reserve();
        if (session == null) {
            return null;
        }
        Supplier<CompletableFuture<A>> sent = calls.pipeline(method, request, session, deadline.left());
        return () -> {
            leader.written();
            return new Write<>(method, method, request, series, deadline).await(session, sent.get());
        };
    }

    /** Sends a transaction as the next write of a series. */
    CompletableFuture<TxnResponse> write(TxnRequest txn, SessionPool.Series series, Deadline due) {
        leader.written();
        return writes.submit(
                due,
                deadline ->
                        new Write<>(KVGrpc.getTxnMethod(), SessionGrpc.getTxnMethod(), txn, series, deadline).start());
    }

    private final class Write<Q, A> {
        private final MethodDescriptor<Q, A> plain;
        private final MethodDescriptor<Q, A> inSession;
        private final Q request;
        private final SessionPool.@Nullable Series series;
        private final Deadline deadline;
        private final PendingCall<A> result = new PendingCall<>(true);

        Write(
                MethodDescriptor<Q, A> plain,
                MethodDescriptor<Q, A> inSession,
                Q request,
                SessionPool.@Nullable Series series,
                Deadline deadline) {
            this.series = series;
            this.plain = plain;
            this.inSession = inSession;
            this.request = request;
            this.deadline = deadline;
        }

        CompletableFuture<A> start() {
            if (exactlyOnce && (impliesSessions() || sessions.isSupported())) {
                sendIn(series == null ? sessions.take(deadline) : series.take(deadline));
            } else {
                sendPlain();
            }
            return result;
        }

        /**
         * Returns whether the write uses the same RPC with and without a session. If a cluster implements such an RPC,
         * it supports sessions. If the cluster does not implement the RPC, it may still support sessions for other
         * writes.
         */
        private boolean impliesSessions() {
            return plain == inSession;
        }

        private void sendPlain() {
            result.finishWith(calls.anywhere(plain, request, Metadata::new, Effect.EACH_TIME, deadline.left()));
        }

        private void sendIn(CompletableFuture<Session> pendingSession) {
            result.after(pendingSession, (session, failure) -> {
                if (failure == null) {
                    send(session);
                } else {
                    failed(failure);
                }
            });
        }

        private void send(Session session) {
            if (series != null) {
                series.sent(session);
            }
            await(session, calls.anywhere(inSession, request, session::headers, Effect.ONCE, deadline.left()));
        }

        CompletableFuture<A> await(Session session, CompletableFuture<A> call) {
            result.after(call, (response, failure) -> {
                if (neverApplied(failure, Kind.RESPONSE_LOST)) {
                    if (series != null) {
                        series.abandon();
                    }
                    sendIn(sessions.open(deadline));
                    return;
                }
                if (series == null) {
                    sessions.release(session);
                } else {
                    series.release(session, failure);
                }
                if (failure == null || impliesSessions()) {
                    result.finish(response, failure);
                } else {
                    failed(failure);
                }
            });
            return result;
        }

        private void failed(Throwable failure) {
            if (neverApplied(failure, Kind.UNIMPLEMENTED)) {
                sessions.markUnsupported();
                sendPlain();
            } else {
                result.completeExceptionally(failure);
            }
        }

        /**
         * Returns whether the write failed with this kind and was certainly not applied. Only then may it be retried
         * outside its session, where the cluster cannot deduplicate it.
         */
        private static boolean neverApplied(@Nullable Throwable failure, Kind kind) {
            return failure instanceof CairnException known && known.kind() == kind && known.applied() == Applied.NO;
        }
    }
}
