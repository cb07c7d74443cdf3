package io.cairn.server.etcd.kv;

import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchResponse;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.server.logs.AppendRequests;
import io.cairn.server.machine.MachineService;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.command.Command;
import io.cairn.store.command.Trait;
import io.cairn.store.keys.Txn;
import io.cairn.store.sessions.WriteAll;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements cairn.v1.Batch, which serves independent requests with one command or one read index. Never blocks. */
public final class BatchService implements BatchGrpc.AsyncService, BindableService {
    /** The maximum number of writes per batch. It bounds the outcome that a session stores, and the time to apply it. */
    private static final int WRITES_MAX = 1024;

    /** The maximum number of reads per batch, which a read thread serves within a few milliseconds. */
    private static final int READS_MAX = 256;

    private final ServiceContext context;
    private final MachineService.Querying machine;
    private final KvCounts counts;
    private final BatchResults results;

    /** @param context the service context, whose proposals must honor {@link RequestIds} */
    public BatchService(ServiceContext context, MachineService.Querying machine, KvCounts counts) {
        this.context = context;
        this.machine = machine;
        this.counts = counts;
        this.results = new BatchResults(new KvResponses(context));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(BatchGrpc.bindService(this), new RequestIds());
    }

    /**
     * Proposes the writes before the first one that needs a call of its own. It does so even if there are none, because the
     * session may have the results of an attempt on a peer with other limits.
     */
    @Override
    public void write(BatchRequest batch, StreamObserver<BatchResponse> call) {
        if (context.rejectIfInvalid(call, checkCount(batch, WRITES_MAX), batch)) {
            return;
        }
        List<Command> parts = new ArrayList<>(batch.getRequestsCount());
        for (BatchedRequest request : batch.getRequestsList()) {
            Command part = command(request);
            if (part == null) {
                break;
            }
            parts.add(part);
        }
        context.replies()
                .write(Caller.ofCall().propose(context.proposals(), new WriteAll(parts)), call, results::ofWrites);
    }

    private static @Nullable ApiError checkCount(BatchRequest batch, int max) {
        return batch.getRequestsCount() > max ? ApiError.REQUEST_TOO_LARGE : null;
    }

    /** Returns null if the request needs a call of its own. */
    private @Nullable Command command(BatchedRequest request) {
        return switch (request.getRequestCase()) {
            case PUT -> KvValidation.check(request.getPut()) == null ? KvRequests.put(request.getPut()) : null;
            case DELETE_RANGE ->
                KvValidation.check(request.getDeleteRange()) == null
                        ? KvRequests.deleteRange(request.getDeleteRange())
                        : null;
            case TXN -> transaction(request.getTxn());
            case APPEND ->
                AppendRequests.convert(request.getAppend(), context.reads()::versions)
                                instanceof AppendRequests.Converted.Valid valid
                        ? valid.command()
                        : null;
            case SUBMIT ->
                MachineService.check(List.of(request.getSubmit())) == null
                        ? MachineService.operation(request.getSubmit())
                        : null;
            case RANGE, QUERY, READ, REQUEST_NOT_SET -> null;
        };
    }

    /** Leaves audited transactions to {@link KvService}, which logs them and checks their retentions. */
    private @Nullable Command transaction(TxnRequest request) {
        if (TxnValidation.isReadOnly(request)
                || TxnValidation.check(request, context.limits().txnOps()) != null) {
            return null;
        }
        Txn txn = KvRequests.txn(request, context.reads()::versions);
        return txn.terms().has(Trait.AUDITED) ? null : txn;
    }

    @Override
    public void read(BatchRequest batch, StreamObserver<BatchResponse> call) {
        if (context.rejectIfInvalid(call, checkCount(batch, READS_MAX), batch)) {
            return;
        }
        Replies replies = context.replies();
        BatchRead read = new BatchRead(batch, Caller.ofCall(), context, machine, results, counts);
        replies.later(
                replies.query(context.reads().linearizable(), read::start).thenCompose(response -> response),
                call,
                response -> response);
    }
}
