package io.cairn.chaos.load;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchProgressRequest;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.HistoryEntry.WatchClosed;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A watch on a dedicated stream that records all responses until closed. gRPC serializes the callbacks. */
final class RecordedWatch implements StreamObserver<WatchResponse> {
    /** Codes after which the Go client resumes on another endpoint, unless the error is "no leader". */
    private static final Set<Status.Code> TRANSIENT = Set.of(Status.Code.UNAVAILABLE, Status.Code.INTERNAL);

    private static final String NO_LEADER = "etcdserver: no leader";

    private final Recorder recorder;
    private final long stream;
    private final long watch;
    private long next;
    private long lastResponse = System.nanoTime();
    private boolean ended;
    private @Nullable StreamObserver<WatchRequest> requests;

    private RecordedWatch(Recorder recorder, long watch, long next) {
        this.recorder = recorder;
        this.stream = recorder.nextId();
        this.watch = watch;
        this.next = next;
    }

    /** @param watches a stub connected to the named peer */
    static RecordedWatch open(
            WatchGrpc.WatchStub watches, Recorder recorder, int watcher, String peer, WatchCreateRequest request) {
        RecordedWatch stream = new RecordedWatch(recorder, request.getWatchId(), request.getStartRevision());
        recorder.record(new WatchOpened(stream.stream, stream.watch, watcher, peer, request, System.nanoTime()));
        StreamObserver<WatchRequest> requests = watches.watch(stream);
        synchronized (stream) {
            stream.requests = requests;
        }
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
        return stream;
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        if (ended) {
            return;
        }
        lastResponse = System.nanoTime();
        recorder.record(new WatchReceived(stream, response, lastResponse));
        if (response.getCanceled()) {
            next = Math.max(next, response.getCompactRevision());
            end("cancelled: " + response.getCancelReason(), response.getCompactRevision() == 0);
        } else if (response.getCreated() && next == 0) {
            next = response.getHeader().getRevision() + 1;
        } else if (response.getEventsCount() > 0 && !response.getFragment()) {
            next = Math.max(
                    next,
                    response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1);
            recorder.saw(next - 1);
            response.getEventsList().stream()
                    .filter(event -> event.getType() == Event.EventType.DELETE)
                    .forEach(event -> recorder.sawDeletion(event.getKv().getModRevision()));
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        boolean passes = TRANSIENT.contains(status.getCode()) && !NO_LEADER.equals(status.getDescription());
        end(status.toString(), !passes);
    }

    @Override
    public synchronized void onCompleted() {
        end("completed", true);
    }

    private void end(String why, boolean forGood) {
        if (!ended) {
            ended = true;
            recorder.record(new WatchClosed(stream, why, forGood, System.nanoTime()));
        }
    }

    synchronized boolean ended() {
        return ended;
    }

    /** Returns the next revision. Every matching event before that revision has arrived. */
    synchronized long next() {
        return next;
    }

    synchronized boolean silent(Duration longer) {
        return System.nanoTime() - lastResponse > longer.toNanos();
    }

    synchronized void requestProgress() {
        if (!ended && requests != null) {
            requests.onNext(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /** Closes the stream from the client side. Responses still in flight are not recorded. */
    synchronized void close() {
        if (!ended) {
            end("left", false);
            cancel();
        }
    }

    /** Disconnects at the end of the run, ignoring responses in flight. The history shows the stream as still open. */
    synchronized void closeAtEndOfRun() {
        if (!ended) {
            ended = true;
            cancel();
        }
    }

    private void cancel() {
        StreamObserver<WatchRequest> open = requests;
        if (open != null) {
            open.onError(Status.CANCELLED.withDescription("left").asRuntimeException());
        }
    }
}
