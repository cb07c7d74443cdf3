package io.cairn.conformance;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchCancelRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchProgressRequest;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A watch stream to one server that records all responses in order. Thread-safe. */
final class ObservedWatch implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    /** A peer must first detect the loss of its leader, then wait to see whether another is elected. */
    private static final Duration END_TIMEOUT = Duration.ofMinutes(2);

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final String server;
    private final List<WatchResponse> responses = new ArrayList<>();
    private final StreamObserver<WatchRequest> requests;
    private @Nullable Status end;

    ObservedWatch(ComparedServer endpoint) {
        this(endpoint.name(), WatchGrpc.newStub(endpoint.channel()));
    }

    /** A stream that must fail when its server loses the leader. */
    static ObservedWatch requiringLeader(ComparedServer endpoint) {
        Metadata headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        return new ObservedWatch(
                endpoint.name(),
                WatchGrpc.newStub(endpoint.channel())
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    private ObservedWatch(String server, WatchGrpc.WatchStub stub) {
        this.server = server;
        this.requests = stub.watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                synchronized (responses) {
                    responses.add(response);
                    responses.notifyAll();
                }
            }

            @Override
            public void onError(Throwable error) {
                ended(Status.fromThrowable(error));
            }

            @Override
            public void onCompleted() {
                ended(Status.OK);
            }
        });
    }

    private void ended(Status status) {
        synchronized (responses) {
            end = status;
            responses.notifyAll();
        }
    }

    void create(WatchCreateRequest request) {
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    void cancel(long watchId) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
                .build());
    }

    void requestProgress() {
        requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    /** Sends any request, including a malformed one. */
    void send(WatchRequest request) {
        requests.onNext(request);
    }

    /** All responses so far. */
    List<WatchResponse> responses() {
        synchronized (responses) {
            return List.copyOf(responses);
        }
    }

    /** Waits for the first matching response at or after index {@code from}. */
    WatchResponse await(int from, String what, Predicate<WatchResponse> wanted) {
        long deadline = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
        synchronized (responses) {
            for (int i = from; ; i++) {
                while (i >= responses.size()) {
                    waitUntil(deadline, what);
                }
                if (wanted.test(responses.get(i))) {
                    return responses.get(i);
                }
            }
        }
    }

    /** Waits until a watch has {@code count} events, and returns all its events. */
    List<Event> awaitEvents(long watchId, int count) {
        return awaitEvents(0, watchId, count);
    }

    /** As above, for responses at or after index {@code from}. */
    List<Event> awaitEvents(int from, long watchId, int count) {
        long deadline = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
        synchronized (responses) {
            List<Event> events = events(from, watchId);
            while (events.size() < count) {
                waitUntil(deadline, "event " + count + " of watch " + watchId + "; there are " + events.size());
                events = events(from, watchId);
            }
            return events;
        }
    }

    /** As above, but on timeout returns the events received so far. */
    List<Event> eventsInTime(int from, long watchId, int count) {
        long deadline = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
        synchronized (responses) {
            List<Event> events = events(from, watchId);
            while (events.size() < count && System.nanoTime() - deadline < 0 && end == null) {
                waitForMore(deadline);
                events = events(from, watchId);
            }
            return events;
        }
    }

    List<Event> events(long watchId) {
        return events(0, watchId);
    }

    private List<Event> events(int from, long watchId) {
        return responses().stream()
                .skip(from)
                .filter(r -> r.getWatchId() == watchId)
                .flatMap(r -> r.getEventsList().stream())
                .toList();
    }

    /** Waits until the server closes the stream or the connection fails. */
    Status awaitEnd() {
        long deadline = System.nanoTime() + END_TIMEOUT.toNanos();
        synchronized (responses) {
            while (end == null) {
                waitUntil(deadline, "the end of the stream");
            }
            return end;
        }
    }

    /** Requests progress until the stream reaches the revision, and returns the responses up to that point. */
    List<WatchResponse> awaitBookmark(long revision) {
        Predicate<WatchResponse> reached = r -> isBookmark(r) && r.getHeader().getRevision() >= revision;
        // Like the apiserver, repeats the request until it gets the response it needs.
        Await.until(server + " reports progress up to revision " + revision, () -> {
            requestProgress();
            return responses().stream().anyMatch(reached);
        });
        List<WatchResponse> all = responses();
        return all.subList(0, all.indexOf(await(0, "progress", reached)) + 1);
    }

    /** Whether this is a progress response rather than a rejected watch. */
    static boolean isBookmark(WatchResponse response) {
        return response.getWatchId() == -1 && !response.getCanceled();
    }

    private void waitUntil(long deadline, String what) {
        if (deadline - System.nanoTime() < 0 || end != null) {
            throw new AssertionError("not received from " + server + ": " + what + "; the stream "
                    + (end == null ? "is open" : "ended with " + end));
        }
        waitForMore(deadline);
    }

    private void waitForMore(long deadline) {
        try {
            // At least 1, because 0 waits forever.
            responses.wait(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        requests.onCompleted();
    }
}
