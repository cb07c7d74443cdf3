package io.cairn.server.port;

import io.cairn.api.error.ApiError;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks calls that may run indefinitely. They are closed on shutdown or, if they require a leader, on leader loss, so
 * that their clients fail over to another peer.
 */
final class OpenStreams {
    /**
     * The methods other than bidirectional streams whose calls may run indefinitely, because they wait for other
     * clients or send updates.
     */
    private static final Set<String> ENDLESS = Set.of(
            "v3lockpb.Lock/Lock",
            "v3electionpb.Election/Campaign",
            "v3electionpb.Election/Observe",
            "grpc.health.v1.Health/Watch");

    private final Set<OpenStream<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    /** Returns whether a call has to be started through this class. */
    static boolean isStream(MethodDescriptor<?, ?> method) {
        return !isUnary(method) || isEndless(method);
    }

    private static boolean isUnary(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodType.UNARY;
    }

    private static boolean isEndless(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodType.BIDI_STREAMING || ENDLESS.contains(method.getFullMethodName());
    }

    /**
     * Starts a call and tracks it until it is closed.
     *
     * @param needsLeader whether the client prefers failing over to waiting on a leaderless peer
     */
    <Q, R> ServerCall.Listener<Q> start(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, boolean needsLeader) {
        OpenStream<Q, R> stream = new OpenStream<>(call, needsLeader && !isUnary(call.getMethodDescriptor()));
        open.add(stream);
        ServerCall.Listener<Q> listener = next.startCall(stream, headers);
        if (stopped) {
            stream.stop();
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                open.remove(stream);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                open.remove(stream);
                super.onComplete();
            }
        };
    }

    /** Closes the streams that require a leader. Thread-safe. */
    void loseLeader() {
        open.stream()
                .filter(stream -> stream.needsLeader)
                .forEach(stream -> stream.close(ApiError.NO_LEADER.status(), new Metadata()));
    }

    /** Closes all current and future calls that could otherwise run indefinitely. Thread-safe. */
    void stop() {
        stopped = true;
        open.forEach(OpenStream::stop);
    }

    /** A call that two threads may close. gRPC calls are not thread-safe, hence the lock; it is rarely contended. */
    private static final class OpenStream<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final boolean needsLeader;
        private boolean ended;

        private OpenStream(ServerCall<Q, R> call, boolean needsLeader) {
            super(call);
            this.needsLeader = needsLeader;
        }

        private void stop() {
            if (isEndless(getMethodDescriptor())) {
                close(ApiError.STOPPED.status(), new Metadata());
            }
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!ended) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (!ended) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!ended) {
                ended = true;
                super.close(status, trailers);
            }
        }
    }
}
