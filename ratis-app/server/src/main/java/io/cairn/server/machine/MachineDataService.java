package io.cairn.server.machine;

import io.cairn.api.error.ApiError;
import io.cairn.api.machine.MachineAdminGrpc;
import io.cairn.api.machine.MachineKeysRequest;
import io.cairn.api.machine.MachineKeysResponse;
import io.cairn.api.machine.MachineTimersRequest;
import io.cairn.api.machine.MachineTimersResponse;
import io.cairn.server.rpc.BulkStreams;
import io.cairn.server.rpc.Reads;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Streaming;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.View;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The calls of cairn.v1.MachineAdmin that only read the store. Never blocks. */
public sealed class MachineDataService extends MachineAdminGrpc.MachineAdminImplBase implements Streaming
        permits MachineAdminService {
    private static final int EXPORTS_MAX = 4;
    private static final BulkStreams.Errors ERRORS = new BulkStreams.Errors(
            ApiError.STOPPED.status(), ApiError.TOO_MANY_REQUESTS.status(), ApiError.TIMED_OUT.status(), "");

    private final Reads reads;
    private final Replies replies;
    private final BulkStreams exports;

    public MachineDataService(ServiceContext context) {
        this.reads = context.reads();
        this.replies = context.replies();
        this.exports = new BulkStreams("export", EXPORTS_MAX, ERRORS, replies);
    }

    private CompletableFuture<View> recent() {
        return recent(() -> {});
    }

    /**
     * Returns the newest state if this peer can confirm it within a second, and its local state otherwise. The fallback
     * matters because operators need this service most when the cluster is stuck.
     *
     * @param unconfirmed called if the local state is used
     */
    final CompletableFuture<View> recent(Runnable unconfirmed) {
        Supplier<View> own = () -> {
            unconfirmed.run();
            return reads.local();
        };
        return reads.isStalled()
                ? CompletableFuture.completedFuture(own.get())
                : reads.fresh(Duration.ZERO).exceptionally(_ -> own.get());
    }

    @Override
    public void keys(MachineKeysRequest request, StreamObserver<MachineKeysResponse> call) {
        replies.respond(recent(), replies.reader(), call, view -> MachineMessages.keys(view, request));
    }

    @Override
    public void exportKeys(MachineKeysRequest request, StreamObserver<MachineKeysResponse> call) {
        exports.send((ServerCallStreamObserver<MachineKeysResponse>) call, recent(), View::close, (view, client) -> {
            for (MachineKeysRequest rest = request; client.await(); ) {
                MachineKeysResponse page = MachineMessages.keys(view, rest);
                call.onNext(page);
                if (!page.getMore() || page.getKeysCount() == rest.getLimit()) {
                    call.onCompleted();
                    return;
                }
                rest = rest.toBuilder()
                        .setFrom(WireBytes.toWire(
                                WireBytes.fromWire(page.getKeysList().getLast().getKey())
                                        .next()))
                        .setLimit(Math.max(0, rest.getLimit() - page.getKeysCount()))
                        .build();
            }
        });
    }

    @Override
    public void timers(MachineTimersRequest request, StreamObserver<MachineTimersResponse> call) {
        replies.respond(recent(), replies.reader(), call, view -> MachineMessages.timers(view, request));
    }

    @Override
    public void endStreams() {
        exports.stop();
    }
}
