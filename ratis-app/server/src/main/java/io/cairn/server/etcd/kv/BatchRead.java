package io.cairn.server.etcd.kv;

import static io.cairn.server.rpc.WireBytes.fromWire;

import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchResponse;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.machine.QueryRequest;
import io.cairn.server.logs.LogRead;
import io.cairn.server.machine.MachineService;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.Range;
import io.cairn.store.machine.MachinePermissions;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** One batch of reads. A read that it leaves without a result is repeated by the client in a call of its own. Thread-safe. */
final class BatchRead {
    /** The size from which a response takes no further result. It is the limit of a small read. */
    private static final int BYTES_MAX = 512 << 10;

    /** How long a slow query or the reads of logs may delay the other results. */
    private static final long WAIT_MILLIS = 100;

    private final BatchRequest batch;
    private final Caller caller;
    private final ServiceContext context;
    private final MachineService.Querying machine;
    private final BatchResults converter;
    private final KvCounts counts;
    private final BatchedResult[] results;
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    /** The number of running queries, plus one until all reads have started. */
    private final AtomicInteger running = new AtomicInteger(1);

    private long bytes;

    BatchRead(
            BatchRequest batch,
            Caller caller,
            ServiceContext context,
            MachineService.Querying machine,
            BatchResults converter,
            KvCounts counts) {
        this.batch = batch;
        this.caller = caller;
        this.context = context;
        this.machine = machine;
        this.converter = converter;
        this.counts = counts;
        this.results = new BatchedResult[batch.getRequestsCount()];
        Arrays.fill(results, BatchedResult.getDefaultInstance());
    }

    /** Reads the keys and logs, and starts the queries. The view must be linearizable, and is not used after this call. */
    CompletableFuture<BatchResponse> start(View view) {
        caller.check(view, RequiredPermission.USER);
        if (view.versions().cluster() < ClusterVersion.V2_0) {
            throw ApiError.NOT_FINALIZED.exception();
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS);
        for (int i = 0; i < results.length && !finished.isDone(); i++) {
            BatchedRequest request = batch.getRequests(i);
            if (request.hasRange()) {
                get(i, request.getRange(), view);
            } else if (request.hasQuery()) {
                query(i, request.getQuery());
            } else if (request.hasRead() && System.nanoTime() - deadline < 0) {
                readLog(i, request.getRead(), view);
            }
        }
        ended();
        return finished.completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(complete -> response());
    }

    private void get(int index, RangeRequest request, View view) {
        if (KvValidation.check(request) != null || !request.getRangeEnd().isEmpty() || request.getRevision() > 0) {
            return;
        }
        Range range = KvRequests.range(request);
        if (caller.denial(view, new RequiredPermission.Execute(range)) == null) {
            Outcome found = view.range(range);
            counts.add(found);
            add(index, converter.ofGet(found));
        }
    }

    private void readLog(int index, ReadRequest request, View view) {
        new LogRead(context, caller, request)
                .ifSmall(view)
                .ifPresent(page ->
                        add(index, BatchedResult.newBuilder().setRead(page).build()));
    }

    private void query(int index, QueryRequest request) {
        running.incrementAndGet();
        machine.query(
                        fromWire(request.getQuery()),
                        CompletableFuture.completedFuture(context.reads().local()),
                        caller,
                        this::checkQuery)
                .whenComplete((outcome, failure) -> {
                    if (failure == null) {
                        add(index, converter.ofQuery(outcome));
                    }
                    ended();
                });
    }

    /** Throws if a query that is about to run is not permitted or no longer needed. */
    private void checkQuery(View view) {
        if (finished.isDone()) {
            throw new CancellationException();
        }
        caller.check(view, MachinePermissions.ANY_QUERY);
    }

    private synchronized void add(int index, BatchedResult result) {
        if (bytes < BYTES_MAX) {
            results[index] = result;
            bytes += result.getSerializedSize();
        }
        if (bytes >= BYTES_MAX) {
            finished.complete(false);
        }
    }

    private void ended() {
        if (running.decrementAndGet() == 0) {
            finished.complete(true);
        }
    }

    private synchronized BatchResponse response() {
        return BatchResponse.newBuilder().addAllResults(Arrays.asList(results)).build();
    }
}
