package io.cairn.server.logs;

import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.LogInfo;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One call of the Read method. A read that may wait needs no ReadIndex to return records: records never change, so
 * whatever this peer has at a position is correct. Errors and empty results come from a linearizable view. A lagging
 * peer therefore never denies a record that another peer has returned, and a partitioned peer fails the read once the
 * wait is over.
 */
final class LogRead {
    /** Frees the call of a client that vanished without closing its connection. */
    private static final long WAIT_MILLIS_MAX = 60_000;

    private final ServiceContext context;
    private final Caller caller = Caller.ofCall();
    private final ReadRequest request;
    private final ServerCallStreamObserver<ReadResponse> call;
    private final RequiredPermission permission;

    /** @param request a request that has passed validation */
    LogRead(ServiceContext context, ReadRequest request, StreamObserver<ReadResponse> call) {
        this.context = context;
        this.request = request;
        this.call = (ServerCallStreamObserver<ReadResponse>) call;
        this.permission = LogService.toRead(request.getLog());
    }

    void start(Arrivals arrivals) {
        if (request.getWaitMs() == 0) {
            respond(context.reads().linearizable());
            return;
        }
        // Register before inspecting the log, so that an append between the two steps is not missed.
        CompletableFuture<Void> woken = arrivals.next(request.getLog());
        boolean waits = false;
        try (View view = context.reads().local()) {
            LogInfo log = view.logs().info(request.getLog());
            waits = caller.denial(view, permission) == null && RecordPage.start(request, log) == log.next();
        } finally {
            if (!waits) {
                woken.complete(null);
            }
        }
        if (waits) {
            respondAfter(woken);
        } else {
            respond(view());
        }
    }

    private void respondAfter(CompletableFuture<Void> woken) {
        call.setOnCancelHandler(() -> woken.completeExceptionally(Status.CANCELLED.asRuntimeException()));
        woken.completeOnTimeout(null, Math.min(request.getWaitMs(), WAIT_MILLIS_MAX), TimeUnit.MILLISECONDS);
        respond(woken.thenComposeAsync(done -> view(), context.replies().replier()));
    }

    /**
     * The local view if it has the first requested record and permits the caller to read it, otherwise a linearizable
     * view.
     */
    private CompletableFuture<View> view() {
        View view = context.reads().local();
        boolean suffices = false;
        try {
            LogInfo log = view.logs().info(request.getLog());
            suffices = caller.denial(view, permission) == null
                    && log.first() <= request.getFrom()
                    && request.getFrom() < log.next();
        } finally {
            if (!suffices) {
                view.close();
            }
        }
        return suffices
                ? CompletableFuture.completedFuture(view)
                : context.reads().linearizable();
    }

    private void respond(CompletableFuture<View> source) {
        context.replies().encode(source, call, (view, attempt, out) -> {
            caller.check(view, permission);
            RecordPage.write(view.logs(), request, attempt, out);
            if (request.getWaitMs() > 0) {
                out.merge(ReadResponse.newBuilder()
                        .setClusterId(context.peer().clusterId())
                        .build());
            }
        });
    }
}
