package io.cairn.client;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import io.cairn.client.internal.Connections;
import io.cairn.client.internal.Errors;
import io.cairn.common.concurrent.Delays;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A handle to a running watch, which {@link Watches#start} returns. Close the handle to cancel the watch. Thread-safe.
 */
public final class Watch implements AutoCloseable {
    /** The retry delay. It is much shorter than an election, and much longer than opening a connection. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * The executor that runs a task after the retry delay. Tasks run on the timer thread, so they must not block. The
     * common pool is avoided because other code could starve it.
     */
    private static final Executor AFTER_PAUSE = Delays.after(PAUSE.toMillis(), TimeUnit.MILLISECONDS);

    /**
     * This header makes a peer that is cut off from the majority close the stream, so that the watch moves to another
     * peer.
     */
    private static final Metadata.Key<String> REQUIRE_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Connections connections;
    private final WatchCreateRequest request;
    /** The listener, which runs on a network thread and receives further events only after {@link #requestNext}. */
    private final WatchListener listener;
    /** The first revision that is not delivered yet, or 0 until the cluster has reported where the watch starts. */
    private volatile long next;

    private volatile boolean closed;
    private volatile boolean closedByApplication;
    private volatile @Nullable ClientCall<WatchRequest, WatchResponse> call;
    /** Whether a new login was tried since the cluster last accepted this watch. Prevents an endless login loop. */
    private volatile boolean reauthenticated;

    /**
     * Whether the listener has not yet consumed the last response. No further response is requested in that state, even
     * after a reconnect.
     */
    private boolean full;

    Watch(Connections connections, WatchCreateRequest request, Function<Watch, WatchListener> listener) {
        this.connections = connections;
        this.request = request;
        this.next = request.getStartRevision();
        this.listener = listener.apply(this);
    }

    void open() {
        Endpoint endpoint = connections.current();
        Metadata headers = new Metadata();
        headers.put(REQUIRE_LEADER, "true");
        try {
            ClientCall<WatchRequest, WatchResponse> opened =
                    connections.to(endpoint).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            opened.start(new Responses(opened, endpoint), headers);
            requestFirst(opened);
            opened.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(request.toBuilder().setStartRevision(next))
                    .build());
            if (closed) {
                cancel(opened);
            }
        } catch (IllegalStateException clientClosed) {
            end(Errors.closed(clientClosed));
        }
    }

    private synchronized void requestFirst(ClientCall<WatchRequest, WatchResponse> opened) {
        call = opened;
        if (!full) {
            opened.request(1);
        }
    }

    /** Requests the next response. */
    synchronized void requestNext() {
        full = false;
        ClientCall<WatchRequest, WatchResponse> running = call;
        if (running != null) {
            running.request(1);
        }
    }

    private void reopen() {
        AFTER_PAUSE.execute(() -> {
            if (!closed) {
                open();
            }
        });
    }

    private static void cancel(ClientCall<?, ?> ended) {
        ended.cancel("the watch has ended", null);
    }

    private void end(CairnException why) {
        if (!closed) {
            closed = true;
            listener.ended(why);
        }
    }

    boolean isClosedByApplication() {
        return closedByApplication;
    }

    /** Cancels the watch. A listener call that is already in progress still completes. */
    @Override
    public void close() {
        closedByApplication = true;
        closed = true;
        ClientCall<WatchRequest, WatchResponse> running = call;
        if (running != null) {
            cancel(running);
        }
    }

    private final class Responses extends ClientCall.Listener<WatchResponse> {
        private final ClientCall<WatchRequest, WatchResponse> stream;
        private final Endpoint endpoint;
        /** Whether another call has replaced this one. */
        private boolean replaced;

        Responses(ClientCall<WatchRequest, WatchResponse> stream, Endpoint endpoint) {
            this.stream = stream;
            this.endpoint = endpoint;
        }

        @Override
        public void onMessage(WatchResponse response) {
            if (closed) {
                return;
            }
            if (response.getCanceled()) {
                canceled(response);
                cancel(stream);
                return;
            }
            boolean hasEvents = response.getEventsCount() > 0;
            synchronized (Watch.this) {
                full = hasEvents;
            }
            deliver(response);
            if (!hasEvents) {
                stream.request(1);
            }
        }

        /**
         * Handles a cancellation by the peer. Tries one new login first if the token was rejected, because a peer that
         * has never seen the token in use may consider it expired.
         */
        private void canceled(WatchResponse response) {
            if (!reauthenticated && connections.mayReauthenticate(response.getCancelReason())) {
                reauthenticated = true;
                replaced = true;
                reopen();
            } else {
                end(cancellation(response));
            }
        }

        private void deliver(WatchResponse response) {
            long revision = response.getHeader().getRevision();
            if (response.getCreated()) {
                reauthenticated = false;
                next = next == 0 ? revision + 1 : next;
                return;
            }
            List<io.cairn.api.etcd.Event> events = response.getEventsList();
            if (!events.isEmpty()) {
                listener.events(WatchEvents.of(response));
                revision = events.get(events.size() - 1).getKv().getModRevision();
            }
            next = Math.max(next, revision + 1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (closed || replaced) {
                return;
            }
            if (!reauthenticated && connections.mayReauthenticate(status)) {
                reauthenticated = true;
                reopen();
                return;
            }
            CairnException why = connections.failureAt(endpoint, status, true, false);
            if (why.isTransient()) {
                connections.failOver(endpoint);
                reopen();
            } else {
                end(why);
            }
        }
    }

    private static CairnException cancellation(WatchResponse response) {
        if (response.getCompactRevision() != 0) {
            return new CairnException(Kind.COMPACTED, Applied.NO, ApiError.COMPACTED.text(), null);
        }
        String reason = response.getCancelReason();
        boolean denied = reason.contains("code = PermissionDenied") || reason.contains("code = Unauthenticated");
        return new CairnException(denied ? Kind.PERMISSION_DENIED : Kind.INVALID_REQUEST, Applied.NO, reason, null);
    }
}
