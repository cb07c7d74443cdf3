package io.cairn.client.internal;

import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.client.internal.SessionPool.Session;
import io.cairn.common.concurrent.Delays;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a session's small appends and commands over one stream if they follow each other quickly (see {@code
 * session.proto}). Starting a call for each write would account for a tenth of its latency. To its caller, each write
 * is still a unary call. There is one instance per connection. Thread-safe.
 */
final class WriteStreams implements ClientInterceptor {
    /**
     * Marks a call that may use a stream. The option's value is a callback that runs if the call joins an open stream.
     * It reports that the request was sent, which gRPC's stream tracer does only for a new stream.
     */
    static final CallOptions.Key<Runnable> ON_JOIN = CallOptions.Key.create("on-join");

    /**
     * The largest request that is sent on a stream. A peer can always buffer a request of this size. A larger request
     * needs its own call, which the peer can delay until memory is available.
     */
    static final int REQUEST_BYTES_MAX = 1 << 10;

    /**
     * The executor that retires a stream at the end of its lifetime. The lifetime is short, so that a stopping peer
     * need not wait long for idle streams.
     */
    private static final Executor AFTER_LIFETIME = Delays.after(100, TimeUnit.MILLISECONDS);

    /**
     * The largest fraction of its timeout that a write may lose by joining a stream. A stream has the deadline of its
     * first write, which may be earlier than the deadline of a later write.
     */
    private static final double TIMEOUT_LOSS_MAX = 0.05;

    private static final Map<MethodDescriptor<?, ?>, MethodDescriptor<?, ?>> STREAM_METHODS = Map.of(
            LogGrpc.getAppendMethod(), LogGrpc.getAppendStreamMethod(),
            MachineGrpc.getSubmitMethod(), MachineGrpc.getSubmitStreamMethod());

    /** The idle streams, by session ID. The thread that removes a stream from this map may send on it. */
    private final Map<String, Stream<?, ?>> idle = new ConcurrentHashMap<>();

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return options.getOption(ON_JOIN) != null && STREAM_METHODS.containsKey(method)
                ? new Write<>(method, options, next)
                : next.newCall(method, options);
    }

    /** One write. Like any gRPC call, it is used by one thread at a time, except that any thread may cancel it. */
    private final class Write<Q, A> extends ClientCall<Q, A> {
        private final MethodDescriptor<Q, A> method;
        private final CallOptions options;
        private final Channel channel;
        private Listener<A> listener = new Listener<>() {};
        private Metadata headers = new Metadata();
        private @Nullable Q request;
        private volatile BiConsumer<@Nullable String, @Nullable Throwable> canceller = (message, cause) -> {};

        Write(MethodDescriptor<Q, A> method, CallOptions options, Channel channel) {
            this.method = method;
            this.options = options;
            this.channel = channel;
        }

        @Override
        public void start(Listener<A> responses, Metadata metadata) {
            listener = responses;
            headers = metadata;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendMessage(Q message) {
            request = message;
        }

        @Override
        @SuppressWarnings("unchecked") // A stream that continues with this write has its method.
        public void halfClose() {
            Session session = Session.of(headers);
            if (session == null) {
                sendAlone();
                return;
            }
            Stream<?, ?> open = idle.remove(session.id());
            if (open == null || !open.continuesWith(this, session) || !((Stream<Q, A>) open).join(this)) {
                Optional.ofNullable(open).ifPresent(Stream::retire);
                new Stream<>(this, session).start();
            }
        }

        private void sendAlone() {
            ClientCall<Q, A> call = channel.newCall(method, options);
            call.start(listener, headers);
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
            canceller = call::cancel;
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            canceller.accept(message, cause);
        }
    }

    /**
     * One stream of writes. Its monitor guards its fields and the calls to gRPC. Listeners run without the monitor,
     * unless gRPC calls them synchronously.
     */
    private final class Stream<Q, A> extends ClientCall.Listener<A> {
        private final MethodDescriptor<Q, A> method;
        private final io.grpc.Deadline deadline;
        private final ClientCall<Q, A> call;

        /** The session, with the sequence number of the write in flight, or of the next write if the stream is idle. */
        private Session session;

        private @Nullable Write<Q, A> running;
        private boolean retired;

        @SuppressWarnings("unchecked") // A stream has the messages of its unary method.
        Stream(Write<Q, A> first, Session session) {
            this.method = first.method;
            this.deadline = first.options.getDeadline();
            this.call = first.channel.newCall((MethodDescriptor<Q, A>) STREAM_METHODS.get(method), first.options);
            this.session = session;
            this.running = first;
        }

        synchronized void start() {
            Write<Q, A> first = Objects.requireNonNull(running);
            call.start(this, session.headers());
            call.request(Integer.MAX_VALUE);
            send(first);
            AFTER_LIFETIME.execute(this::retire);
        }

        synchronized boolean continuesWith(Write<?, ?> write, Session in) {
            long left = deadline.timeRemaining(TimeUnit.NANOSECONDS);
            io.grpc.Deadline due = write.options.getDeadline();
            return method.equals(write.method)
                    && session.equals(in)
                    && !due.isBefore(deadline)
                    && left >= due.timeRemaining(TimeUnit.NANOSECONDS) * (1 - TIMEOUT_LOSS_MAX);
        }

        synchronized boolean join(Write<Q, A> write) {
            if (retired) {
                return false;
            }
            running = write;
            write.options.getOption(ON_JOIN).run();
            send(write);
            return true;
        }

        private void send(Write<Q, A> write) {
            if (write.equals(running)) {
                write.canceller = (message, cause) -> cancel(write, message, cause);
                call.sendMessage(write.request);
            }
        }

        private synchronized void cancel(Write<Q, A> write, @Nullable String message, @Nullable Throwable cause) {
            if (write.equals(running)) {
                retired = true;
                call.cancel(message, cause);
            }
        }

        /** Stops accepting writes. The peer closes the stream after it has responded to the write in flight, if any. */
        synchronized void retire() {
            if (!retired) {
                retired = true;
                idle.remove(session.id(), this);
                call.halfClose();
            }
        }

        @Override
        public void onMessage(A response) {
            Write<Q, A> write = take(false);
            if (write != null) {
                write.listener.onMessage(response);
                write.listener.onClose(Status.OK, new Metadata());
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Write<Q, A> write = take(true);
            if (write != null) {
                write.listener.onClose(status, trailers);
            }
        }

        /**
         * Removes and returns the write in flight. The stream becomes idle first, so that the caller's next write can
         * use it.
         */
        private synchronized @Nullable Write<Q, A> take(boolean closed) {
            Write<Q, A> write = running;
            running = null;
            retired |= closed;
            if (retired) {
                idle.remove(session.id(), this);
            } else {
                session = session.next();
                idle.put(session.id(), this);
            }
            return write;
        }
    }
}
