package io.cairn.client.internal;

import com.google.protobuf.MessageLite;
import io.cairn.api.channel.StalenessHeader;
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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the consecutive appends or commands of a session over one long-lived stream (see {@code session.proto}). Starting a
 * call for each write would account for a tenth of its latency. Reads of logs share a few such streams, each of which has one read in flight. To its caller, each request is still a unary call. There
 * is one instance per connection. Thread-safe.
 */
final class CallStreams implements ClientInterceptor {
    /**
     * Marks a call that may use a stream. The option's value is a callback that runs if the call joins an open stream.
     * It reports that the request was sent, which gRPC's stream tracer does only for a new stream.
     */
    static final CallOptions.Key<Runnable> ON_JOIN = CallOptions.Key.create("on-join");

    /** Marks a write that is sent before the previous write of its session has a response. It must not open a stream, which could overtake that write. */
    static final CallOptions.Key<Boolean> PIPELINED = CallOptions.Key.createWithDefault("pipelined", false);

    private static final Metadata.Key<String> PIPELINE =
            Metadata.Key.of("cairn-pipeline", Metadata.ASCII_STRING_MARSHALLER);

    /** How often a stream checks whether it is still in use. An unused stream is closed, because it occupies memory on the peer. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The largest request that starts or joins a stream without being pipelined. Any peer reads this much. A request that is too long to read resets a stream without a reason, whereas a separate call gets its error.
     */
    private static final int REQUEST_BYTES_MAX = Pipeline.MESSAGE_BYTES_MAX;

    /** The status of a write whose stream has failed for a reason that may belong to another write. */
    private static final Status INTERRUPTED = Status.UNAVAILABLE.withDescription("the stream of writes was closed");

    private static final Map<MethodDescriptor<?, ?>, MethodDescriptor<?, ?>> STREAM_METHODS = Map.of(
            LogGrpc.getAppendMethod(),
            LogGrpc.getAppendStreamMethod(),
            LogGrpc.getReadMethod(),
            LogGrpc.getReadStreamMethod(),
            MachineGrpc.getSubmitMethod(),
            MachineGrpc.getSubmitStreamMethod());

    /** The keys of the streams of reads. Further concurrent reads wait for a batch. */
    private static final List<String> READ_KEYS =
            IntStream.range(0, Pipeline.EAGER_MAX).mapToObj(i -> "read " + i).toList();

    /** How long reads have calls of their own after the peer has refused their stream. */
    private static final Duration REFUSAL_TIME = Duration.ofSeconds(10);

    /** The streams that accept requests, by session ID or by one of {@link #READ_KEYS}. */
    private final Map<String, Stream<?, ?>> open = new ConcurrentHashMap<>();

    private volatile Deadline refusesReadsUntil = Deadline.after(Duration.ZERO);

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return options.getOption(ON_JOIN) != null && STREAM_METHODS.containsKey(method)
                ? new Write<>(method, options, next)
                : next.newCall(method, options);
    }

    /** Returns whether this write can follow the session's writes that are in flight. */
    boolean canPipeline(Session write) {
        Stream<?, ?> stream = open.get(write.id());
        return stream != null && stream.canPipeline(write);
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
        public void halfClose() {
            if (isRead()) {
                sendRead();
            } else {
                sendWrite();
            }
        }

        private boolean isRead() {
            return method.equals(LogGrpc.getReadMethod());
        }

        private void sendRead() {
            // A stream has no headers for single reads.
            boolean mayJoin = !headers.containsKey(StalenessHeader.KEY)
                    && refusesReadsUntil.left().isZero();
            for (String key : mayJoin ? READ_KEYS : List.<String>of()) {
                Stream<?, ?> stream = open.get(key);
                if (stream == null) {
                    new Stream<>(this, key, null).start(this);
                    return;
                }
                if (stream.join(this, null)) {
                    return;
                }
            }
            sendAlone();
        }

        private void sendWrite() {
            Session session = Session.of(headers);
            if (session == null || isOversized()) {
                sendAlone();
                return;
            }
            Stream<?, ?> stream = open.get(session.id());
            if (stream != null && stream.join(this, session)) {
                return;
            }
            if (options.getOption(PIPELINED)) {
                listener.onClose(INTERRUPTED, new Metadata());
            } else {
                Optional.ofNullable(stream).ifPresent(Stream::retire);
                new Stream<>(this, session.id(), session).start(this);
            }
        }

        private boolean isOversized() {
            return !options.getOption(PIPELINED)
                    && request instanceof MessageLite message
                    && message.getSerializedSize() > REQUEST_BYTES_MAX;
        }

        private void sendAlone() {
            ClientCall<Q, A> call = channel.newCall(method, options);
            call.start(listener, headers);
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
            canceller = call::cancel;
        }

        long remainingNanos() {
            return options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS);
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            canceller.accept(message, cause);
        }
    }

    /**
     * One stream of writes. It has no deadline of its own, and is cancelled at the deadline of its oldest write. Its monitor
     * guards its fields and the calls to gRPC. Listeners run without the monitor, unless gRPC calls them synchronously.
     */
    private final class Stream<Q, A> extends ClientCall.Listener<A> {
        private final MethodDescriptor<Q, A> method;
        private final ClientCall<Q, A> call;

        /** The writes that have no response yet, oldest first. */
        private final Queue<Write<Q, A>> running = new ArrayDeque<>();

        private final String key;

        /** The session, with the sequence number of the next write. Null in a stream of reads. */
        private @Nullable Session next;

        private boolean accepted;

        private boolean pipelined;
        private boolean retired;
        private boolean used;

        /** Why this client cancelled the stream, as the status of the oldest write. */
        private @Nullable Status cancelled;

        /** When {@link #check} runs next. Timers for other times have been superseded. */
        private @Nullable Deadline nextCheck;

        @SuppressWarnings("unchecked") // A stream has the messages of its unary method.
        Stream(Write<Q, A> first, String key, @Nullable Session session) {
            this.key = key;
            this.method = first.method;
            this.call = first.channel.newCall(
                    (MethodDescriptor<Q, A>) STREAM_METHODS.get(method), first.options.withDeadline(null));
            this.next = session;
        }

        synchronized void start(Write<Q, A> first) {
            Metadata headers = next == null ? new Metadata() : next.headers();
            headers.put(PIPELINE, "true");
            open.put(key, this);
            // The write is added first, because gRPC may close the call while it starts.
            running.add(first);
            call.start(this, headers);
            call.request(Integer.MAX_VALUE);
            if (!retired) {
                send(first);
            }
        }

        synchronized boolean canPipeline(@Nullable Session write) {
            return pipelined && !retired && Objects.equals(next, write);
        }

        @SuppressWarnings("unchecked") // A write with this stream's method has its messages.
        synchronized boolean join(Write<?, ?> write, @Nullable Session session) {
            boolean joins = method.equals(write.method)
                    && (running.isEmpty()
                            ? !retired && Objects.equals(next, session)
                            : write.options.getOption(PIPELINED) && canPipeline(session));
            if (joins) {
                running.add((Write<Q, A>) write);
                write.options.getOption(ON_JOIN).run();
                send((Write<Q, A>) write);
            }
            return joins;
        }

        private void send(Write<Q, A> write) {
            next = next == null ? null : next.plus(1);
            used = true;
            checkWithin(write.remainingNanos());
            write.canceller = (message, cause) ->
                    cancel(write, Status.CANCELLED.withDescription(message).withCause(cause));
            call.sendMessage(write.request);
        }

        private void checkWithin(long nanos) {
            Duration delay = Duration.ofNanos(Math.min(nanos, IDLE_NANOS));
            if (nextCheck == null || delay.compareTo(nextCheck.left()) < 0) {
                Deadline due = Deadline.after(delay);
                nextCheck = due;
                Delays.after(delay.toNanos(), TimeUnit.NANOSECONDS).execute(() -> check(due));
            }
        }

        /** Cancels the stream if a write has timed out, and retires it if it had no write since the last check. */
        private synchronized void check(Deadline due) {
            if (!due.equals(nextCheck)) {
                return;
            }
            nextCheck = null;
            long remaining =
                    running.stream().mapToLong(Write::remainingNanos).min().orElse(IDLE_NANOS);
            if (remaining <= 0) {
                cancel(running.element(), Status.DEADLINE_EXCEEDED.withDescription("no response within the deadline"));
            } else if (running.isEmpty() && !used) {
                retire();
            } else {
                used = false;
                checkWithin(remaining);
            }
        }

        private synchronized void cancel(Write<Q, A> write, Status reason) {
            if (running.contains(write) && cancelled == null) {
                cancelled = reason;
                stopAccepting();
                call.cancel(reason.getDescription(), reason.getCause());
            }
        }

        /** Stops accepting writes. The peer closes the stream after it has responded to the writes in flight, if any. */
        synchronized void retire() {
            if (!retired) {
                stopAccepting();
                call.halfClose();
            }
        }

        private void stopAccepting() {
            retired = true;
            open.remove(key, this);
        }

        @Override
        public synchronized void onHeaders(Metadata headers) {
            accepted = true;
            pipelined = headers.containsKey(PIPELINE);
        }

        @Override
        public void onMessage(A response) {
            Write<Q, A> write = takeOldest();
            if (write != null) {
                write.listener.onMessage(response);
                write.listener.onClose(Status.OK, new Metadata());
            }
        }

        private synchronized @Nullable Write<Q, A> takeOldest() {
            return running.poll();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            List<Write<Q, A>> writes;
            Status ofOldest;
            boolean isRefused;
            synchronized (this) {
                isRefused = next == null
                        && !accepted
                        && (status.getCode() == Status.Code.UNIMPLEMENTED
                                || status.getCode() == Status.Code.RESOURCE_EXHAUSTED);
                stopAccepting();
                writes = List.copyOf(running);
                running.clear();
                // The transport's rejection of a later request must not count as proof that the oldest was not applied.
                ofOldest = cancelled != null
                        ? cancelled
                        : writes.size() == 1 || trailers.containsKey(PIPELINE) ? status : INTERRUPTED;
            }
            if (isRefused) {
                refusesReadsUntil = Deadline.after(REFUSAL_TIME);
                writes.forEach(Write::sendAlone);
                return;
            }
            for (int i = 0; i < writes.size(); i++) {
                writes.get(i)
                        .listener
                        .onClose(
                                i == 0 ? ofOldest : INTERRUPTED,
                                i == 0 && ofOldest.equals(status) ? trailers : new Metadata());
            }
        }
    }
}
