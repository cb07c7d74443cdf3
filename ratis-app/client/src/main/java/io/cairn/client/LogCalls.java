package io.cairn.client;

import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.DeleteCursorRequest;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.EraseRequest;
import io.cairn.api.log.EraseResponse;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ListDelayedRequest;
import io.cairn.api.log.ListDelayedResponse;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.ListResponse;
import io.cairn.api.log.ListRetentionsRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RetainPrefixRequest;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.client.internal.Appends;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Deadline;
import io.cairn.client.internal.FollowStream;
import io.cairn.client.internal.SessionPool;
import io.cairn.common.concurrent.BeforeCalls;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls that all {@link LogSource}s of a client share. Thread-safe. */
final class LogCalls implements AutoCloseable {
    private final Calls calls;
    private final KvCalls keys;
    private final Appends appends;
    private final FollowStream subscribers;
    private final Consumers consumers;
    private final PageCalls linearizable;

    /** The reads with a staleness bound, by the bound. Each has a stream of its own, because a bound applies to a whole call. */
    private final Map<Duration, PageCalls> bounded = new ConcurrentHashMap<>();

    LogCalls(Calls calls, KvCalls keys) {
        this.calls = calls;
        this.keys = keys;
        this.subscribers = new FollowStream(calls.connections(), calls.requestTimeout(), Metadata::new);
        this.linearizable = new PageCalls(keys::read, subscribers);
        this.consumers = new Consumers(new ClusterCalls(calls, keys, subscribers), keys.tracing());
        this.appends = new Appends(
                this::send,
                (request, series, deadline) -> keys.pipeline(LogGrpc.getAppendMethod(), request, series, deadline));
    }

    /** Sends append requests. Several requests are combined into one transaction. */
    private CompletableFuture<List<AppendResponse>> send(
            List<AppendRequest> requests, SessionPool.Series series, Deadline deadline) {
        if (requests.size() == 1) {
            return keys.write(LogGrpc.getAppendMethod(), requests.get(0), series, deadline)
                    .thenApply(List::of);
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        requests.forEach(request -> txn.addSuccessBuilder().setRequestAppend(request));
        return keys.write(txn.build(), series, deadline)
                .thenApply(response -> response.getResponsesList().stream()
                        .map(ResponseOp::getResponseAppend)
                        .toList());
    }

    /** Queues an append, and blocks while there is no space for it. */
    CompletableFuture<Long> append(String log, Append append, boolean blocking) {
        return append(log, append, blocking, Sequenced::value);
    }

    <R> CompletableFuture<R> append(String log, Append append, boolean blocking, Function<Sequenced<Long>, R> map) {
        return calls.application()
                .start(
                        true,
                        () -> keys.inOrder(appends, log, append.traced(tracing().current()), blocking),
                        map);
    }

    PageCalls linearizable() {
        return linearizable;
    }

    PageCalls bounded(Duration maxStaleness) {
        Supplier<Metadata> headers = GetOptions.DEFAULTS.serializable(maxStaleness)::headers;
        return bounded.computeIfAbsent(
                maxStaleness,
                _ -> new PageCalls(
                        request -> keys.read(LogGrpc.getReadMethod(), request, headers),
                        new FollowStream(calls.connections(), calls.requestTimeout(), headers)));
    }

    Tracing tracing() {
        return keys.tracing();
    }

    ReadResponse read(ReadRequest.Builder request) {
        return Calls.await(readAsync(request));
    }

    CompletableFuture<ReadResponse> readAsync(ReadRequest.Builder request) {
        return keys.read(request.build());
    }

    Follower follow(LogSource source, Start start) {
        return new LogSubscriber(
                source.pages.subscribers().subscribe(source.request(start).build()), source.text());
    }

    LogSubscriber follow(LogSource source, CursorName cursor, CursorResponse acquired) {
        return new LogSubscriber(subscribers.subscribe(cursor, acquired, () -> {}), source.text());
    }

    ListDelayedResponse delayed(ListDelayedRequest request) {
        BeforeCalls.run();
        return Calls.await(keys.read(LogGrpc.getListDelayedMethod(), request));
    }

    EraseResponse erase(EraseRequest request) {
        return Calls.await(calls.startWrite(() -> keys.write(LogGrpc.getEraseMethod(), request), Function.identity()));
    }

    CursorResponse claim(ClaimCursorRequest.Builder request) {
        return Calls.await(calls.startWrite(
                () -> keys.write(LogGrpc.getClaimCursorMethod(), request.build()), Function.identity()));
    }

    CompletableFuture<List<CursorShard>> shards(CursorName cursor) {
        return describe(cursor).thenApply(DescribeCursorResponse::getShardsList);
    }

    CompletableFuture<DescribeCursorResponse> describe(CursorName cursor) {
        BeforeCalls.run();
        return keys.read(LogGrpc.getDescribeCursorMethod(), cursor);
    }

    /** Sends a write whose result is the state of a log. */
    <Q> CompletableFuture<Log.Info> change(MethodDescriptor<Q, LogSummary> method, Q request) {
        return calls.startWrite(() -> keys.write(method, request), Log.Info::of);
    }

    /** Reads one page for the application. */
    <R> CompletableFuture<R> read(LogSource source, ReadRequest.Builder request, Function<ReadResponse, R> map) {
        return calls.startRead(() -> source.pages.pages().apply(request.build()), map);
    }

    List<RetainPrefixRequest> retentions() {
        BeforeCalls.run();
        return Calls.await(keys.read(LogGrpc.getListRetentionsMethod(), ListRetentionsRequest.getDefaultInstance()))
                .getRetentionsList();
    }

    Consumers consumers() {
        return consumers;
    }

    CompletableFuture<Log.Info> trim(String log, long before) {
        TrimRequest request =
                TrimRequest.newBuilder().setLog(log).setBefore(before).build();
        return change(LogGrpc.getTrimMethod(), request);
    }

    CompletableFuture<Log.Info> retain(String log, Log.Retention retention) {
        RetainRequest request = RetainRequest.newBuilder()
                .setLog(log)
                .setRetention(retention.wire())
                .build();
        return change(LogGrpc.getRetainMethod(), request);
    }

    CompletableFuture<Log.Info> delete(String log, boolean force) {
        DeleteLogRequest request =
                DeleteLogRequest.newBuilder().setLog(log).setForce(force).build();
        return change(LogGrpc.getDeleteMethod(), request);
    }

    CompletableFuture<Log.Info> info(String log) {
        consumers.beforeRead(log::equals);
        return calls.startRead(
                () -> keys.read(
                        LogGrpc.getInfoMethod(),
                        InfoRequest.newBuilder().setLog(log).build()),
                Log.Info::of);
    }

    ListResponse list(String prefix, String after) {
        consumers.beforeRead(log -> log.startsWith(prefix));
        return Calls.await(keys.read(
                LogGrpc.getListMethod(),
                ListRequest.newBuilder().setPrefix(prefix).setAfter(after).build()));
    }

    CursorResponse acquire(AcquireCursorRequest.Builder request) {
        return Calls.await(calls.startWrite(
                () -> keys.write(LogGrpc.getAcquireCursorMethod(), request.build()), Function.identity()));
    }

    Kv.TxnResult commit(Txn txn) {
        return Calls.await(calls.startWrite(() -> keys.write(txn), Kv.TxnResult::of));
    }

    boolean deleteCursor(CursorName cursor) {
        DeleteCursorRequest request =
                DeleteCursorRequest.newBuilder().setCursor(cursor).build();
        return Calls.await(calls.startWrite(
                        () -> keys.write(LogGrpc.getDeleteCursorMethod(), request), CursorResponse::getEpoch))
                != 0;
    }

    CompletableFuture<List<Cursor.Info>> cursors(ListCursorsRequest.Builder request) {
        BeforeCalls.run();
        return keys.read(LogGrpc.getListCursorsMethod(), request.build())
                .thenApply(response ->
                        response.getCursorsList().stream().map(Cursor.Info::of).toList());
    }

    @Override
    public void close() {
        subscribers.close();
        bounded.values().forEach(reads -> reads.subscribers().close());
    }
}
