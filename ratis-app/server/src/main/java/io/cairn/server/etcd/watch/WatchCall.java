package io.cairn.server.etcd.watch;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchCreateRequest.FilterType;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.common.Bytes;
import io.cairn.server.budget.Spools;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.SpooledStream;
import io.cairn.server.rpc.WireBytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One client's Watch call. The next request is read only once the previous one is handled and the client has consumed
 * the responses. The peer therefore holds at most one request of a client that never reads.
 */
final class WatchCall implements WatchListener, StreamObserver<WatchRequest> {
    /** The smallest possible key, which an empty key in a request stands for. */
    private static final Bytes FIRST_KEY = Bytes.unsafeWrap(new byte[1]);

    /** The watch id of responses that concern all watches of a stream, or none. */
    private static final long NO_ID = -1;

    private final ServerCallStreamObserver<WatchResponse> call;
    private final ServiceContext context;
    private final Caller caller = Caller.ofCall();
    private @Nullable WatchStream stream;
    /** Whether to read the next request as soon as the call is writable again. Pump thread only. */
    private boolean readDeferred;

    WatchCall(ServerCallStreamObserver<WatchResponse> call, ServiceContext context) {
        this.call = call;
        this.context = context;
    }

    void begin(WatchPump pump) {
        WatchStream opened = pump.open(this, caller.principal());
        stream = opened;
        call.disableAutoRequest();
        call.setOnReadyHandler(() -> opened.ready(this::resumeReading));
        call.setOnCancelHandler(() -> opened.close(() -> {}));
        call.setOnCloseHandler(() -> opened.close(() -> {}));
        call.request(1);
    }

    private WatchStream stream() {
        return Objects.requireNonNull(stream, "a request before the call began");
    }

    @Override
    public void onNext(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> stream().cancel(request.getCancelRequest().getWatchId(), this::readNextRequest);
            case PROGRESS_REQUEST -> stream().progress(this::readNextRequest);
            case REQUESTUNION_NOT_SET -> call.request(1);
        }
    }

    private void create(WatchCreateRequest request) {
        if (caller.unknownToken()) {
            stream().reject(Rejection.LOGGED_OUT, this::readNextRequest);
        } else {
            stream().create(spec(request), this::readNextRequest);
        }
    }

    private static WatchSpec spec(WatchCreateRequest request) {
        Bytes key = WireBytes.fromWire(request.getKey());
        KeyRange range = KeyRange.of(key.isEmpty() ? FIRST_KEY : key, WireBytes.fromWire(request.getRangeEnd()));
        return new WatchSpec(
                request.getWatchId(),
                range,
                request.getStartRevision(),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE),
                request.getPrevKv(),
                request.getProgressNotify(),
                request.getFragment());
    }

    private void readNextRequest() {
        if (call.isReady()) {
            call.request(1);
        } else {
            readDeferred = true;
        }
    }

    private void resumeReading() {
        if (readDeferred) {
            readDeferred = false;
            call.request(1);
        }
    }

    /** The client has disconnected; {@link ServerCallStreamObserver#setOnCancelHandler} cleans up. */
    @Override
    public void onError(Throwable cancelled) {}

    /** The client has half-closed, but keeps receiving until it cancels the call. */
    @Override
    public void onCompleted() {}

    @Override
    public boolean ready() {
        return call.isReady();
    }

    @Override
    public void created(long id, long revision) {
        call.onNext(response(id, revision).setCreated(true).build());
    }

    @Override
    public void rejected(Rejection why, long revision) {
        call.onNext(cancellation(NO_ID, why, revision).setCreated(true).build());
    }

    @Override
    public Response events(long id, long revision, WatchSpec spec) {
        long fragmentBytes = spec.fragment() ? context.limits().messageBytes() : Long.MAX_VALUE;
        WatchResponse head = response(id, revision).build();
        Spools spools = context.replies().spools();
        return new EventsResponse(spools, head, spec.previous(), fragmentBytes, part -> SpooledStream.send(part, call));
    }

    @Override
    public void progress(long id, long revision) {
        call.onNext(response(id, revision).build());
    }

    @Override
    public void progressOfAll(long revision) {
        progress(NO_ID, revision);
    }

    @Override
    public void ended(long id, Rejection why, long revision) {
        call.onNext(cancellation(id, why, revision).build());
    }

    @Override
    public void canceled(long id, long revision) {
        call.onNext(response(id, revision).setCanceled(true).build());
    }

    /** As in etcd, this response has no header revision and no cancel reason. */
    @Override
    public void compacted(long id, long compactedRevision) {
        call.onNext(response(id, 0)
                .setCanceled(true)
                .setCompactRevision(compactedRevision)
                .build());
    }

    @Override
    public void stopped() {
        context.replies().fail(call, ApiError.STOPPED.exception());
    }

    @Override
    public void failed(RuntimeException why) {
        context.replies().fail(call, why);
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(context.header(revision)).setWatchId(id);
    }

    private WatchResponse.Builder cancellation(long id, Rejection why, long revision) {
        return response(id, revision).setCanceled(true).setCancelReason(text(why));
    }

    private static String text(Rejection why) {
        return switch (why) {
            // Clients match on these texts, which are in grpc-go's format.
            case NO_USER -> "rpc error: code = InvalidArgument desc = " + ApiError.USER_NAME_EMPTY.text();
            case LOGGED_OUT -> "rpc error: code = Unauthenticated desc = " + ApiError.INVALID_TOKEN.text();
            case MACHINE_SUSPENDED ->
                "rpc error: code = FailedPrecondition desc = " + ApiError.MACHINE_SUSPENDED.text();
            case DENIED -> "rpc error: code = PermissionDenied desc = " + ApiError.PERMISSION_DENIED.text();
            case EMPTY_RANGE -> "mvcc: watcher range is empty";
            case DUPLICATE_ID -> "mvcc: duplicate watch ID provided on the WatchStream";
            case NEGATIVE_REVISION -> ApiError.COMPACTED.text();
            case TOO_MANY -> "cairn: this peer has reached its limit of watches";
        };
    }
}
