package io.cairn.etcd.watch;

import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchCreateRequest.FilterType;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.common.Bytes;
import io.cairn.etcd.rpc.Caller;
import io.cairn.etcd.rpc.EtcdError;
import io.cairn.etcd.rpc.Replies;
import io.cairn.etcd.rpc.SpooledStream;
import io.cairn.etcd.rpc.WireBytes;
import io.cairn.etcd.watch.WatchListener.Rejection;
import io.cairn.statemachine.KeyRange;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One client's Watch call. The next request is read only once the previous one is handled and the client has consumed
 * the responses, so a client that never reads costs one request.
 */
final class WatchCall implements WatchListener, StreamObserver<WatchRequest> {
    /** What an empty key stands for. */
    private static final Bytes FIRST_KEY = Bytes.unsafeWrap(new byte[1]);

    private final ServerCallStreamObserver<WatchResponse> call;
    private final WatchMessages messages;
    private final Replies replies;
    private final Caller caller = Caller.ofCall();
    private @Nullable WatchStream stream;
    /** Whether to read the next request as soon as the call is writable again. Pump thread only. */
    private boolean owesRequest;

    WatchCall(ServerCallStreamObserver<WatchResponse> call, WatchMessages messages, Replies replies) {
        this.call = call;
        this.messages = messages;
        this.replies = replies;
    }

    void begin(WatchPump pump) {
        WatchStream opened = pump.open(this, caller.principal());
        stream = opened;
        call.disableAutoRequest();
        call.setOnReadyHandler(() -> opened.ready(this::readOwedRequest));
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
            owesRequest = true;
        }
    }

    private void readOwedRequest() {
        if (owesRequest) {
            owesRequest = false;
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
        call.onNext(messages.created(id, revision));
    }

    @Override
    public void rejected(Rejection why, long revision) {
        call.onNext(messages.rejected(why, revision));
    }

    @Override
    public Response events(long id, long revision, WatchSpec spec) {
        return messages.events(id, revision, spec, encoded -> SpooledStream.send(encoded, call));
    }

    @Override
    public void progress(long id, long revision) {
        call.onNext(messages.progress(id, revision));
    }

    @Override
    public void progressOfAll(long revision) {
        call.onNext(messages.progressOfAll(revision));
    }

    @Override
    public void ended(long id, Rejection why, long revision) {
        call.onNext(messages.ended(id, why, revision));
    }

    @Override
    public void canceled(long id, long revision) {
        call.onNext(messages.canceled(id, revision));
    }

    @Override
    public void compacted(long id, long compactedRevision) {
        call.onNext(messages.compacted(id, compactedRevision));
    }

    @Override
    public void stopped() {
        replies.fail(call, EtcdError.STOPPED.exception());
    }

    @Override
    public void failed(RuntimeException why) {
        replies.fail(call, why);
    }
}
