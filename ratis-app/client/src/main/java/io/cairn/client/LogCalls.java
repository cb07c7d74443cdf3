package io.cairn.client;

import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.client.internal.AppendQueues;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Failover.Effect;
import io.cairn.common.Bytes;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls that all {@link Log}s of a client share. Thread-safe. */
final class LogCalls {
    /**
     * How long a peer holds a long poll open while there are no new records. If the peer is cut off from the cluster,
     * the log's follower notices after this time.
     */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final Calls calls;
    private final KvCalls keys;
    private final AppendQueues appends;

    LogCalls(Calls calls, KvCalls keys) {
        this.calls = calls;
        this.keys = keys;
        this.appends = new AppendQueues(
                calls.requestTimeout(),
                keys::newSeries,
                (request, series, deadline) -> keys.write(LogGrpc.getAppendMethod(), request, series, deadline));
    }

    /** See {@link AppendQueues#add}. */
    CompletableFuture<Long> append(String log, long expected, List<Bytes> records, boolean blocking) {
        return appends.add(log, expected, records, blocking);
    }

    CompletableFuture<ReadResponse> read(String log, long from, long limit) {
        return keys.read(
                LogGrpc.getReadMethod(),
                ReadRequest.newBuilder()
                        .setLog(log)
                        .setFrom(from)
                        .setLimit(limit)
                        .build());
    }

    /** Sends a long poll. It bypasses the read queue, where it would occupy a slot while it waits for records. */
    CompletableFuture<ReadResponse> poll(String log, long from) {
        ReadRequest request = ReadRequest.newBuilder()
                .setLog(log)
                .setFrom(from)
                .setWaitMs(WAIT.toMillis())
                .build();
        // The timeout is split among the endpoints, and each may use the whole wait.
        Duration timeout =
                WAIT.multipliedBy(calls.connections().endpoints().size()).plus(calls.requestTimeout());
        return calls.anywhere(LogGrpc.getReadMethod(), request, Metadata::new, Effect.NONE, timeout);
    }

    CompletableFuture<Log.Info> trim(String log, long before) {
        TrimRequest request =
                TrimRequest.newBuilder().setLog(log).setBefore(before).build();
        return Calls.mapped(keys.write(LogGrpc.getTrimMethod(), request), Log.Info::of);
    }

    CompletableFuture<Log.Info> retain(String log, Log.Retention retention) {
        RetainRequest request = RetainRequest.newBuilder()
                .setLog(log)
                .setRetention(retention.wire())
                .build();
        return Calls.mapped(keys.write(LogGrpc.getRetainMethod(), request), Log.Info::of);
    }

    CompletableFuture<Log.Info> info(String log) {
        return Calls.mapped(
                keys.read(
                        LogGrpc.getInfoMethod(),
                        InfoRequest.newBuilder().setLog(log).build()),
                Log.Info::of);
    }

    CompletableFuture<List<Log.Info>> list(String prefix) {
        return Calls.mapped(
                keys.read(
                        LogGrpc.getListMethod(),
                        ListRequest.newBuilder().setPrefix(prefix).build()),
                response -> response.getLogsList().stream().map(Log.Info::of).toList());
    }
}
