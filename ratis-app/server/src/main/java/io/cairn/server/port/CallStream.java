package io.cairn.server.port;

import io.cairn.api.error.ApiError;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.rpc.RequestIds;
import io.cairn.store.command.RequestId;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream of writes or reads, as {@code session.proto} defines it. Each request becomes a unary call that passes all
 * interceptors, so it is authorized, counted and traced like a standalone call. The writes respond in the order of
 * their requests. It works on encoded messages. Thread-safe, since a write may end on any thread.
 */
final class CallStream extends ServerCall.Listener<InputStream> {
    /** Requests and confirms pipelining in the headers. In the trailers, it attributes the error to the oldest write. */
    static final Metadata.Key<String> PIPELINE = Metadata.Key.of("cairn-pipeline", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<InputStream, InputStream> stream;
    private final Metadata headers;
    private final ServerMethodDefinition<InputStream, InputStream> unary;
    private final boolean pipelined;
    private final ServerStreamTracer.Factory counts;
    private final Consumer<CallStream> whenEnded;
    private final @Nullable InboundStream transport;

    /**
     * The attributes of each write. They omit the connection, because its memory is charged once for the stream and not
     * again for each write.
     */
    private final Attributes attributes;

    /** Runs the calls to the stream in the order in which they were decided, but without the monitor. */
    private final SynchronizationContext output = new SynchronizationContext((thread, failure) -> abort(failure));

    /** The writes that have not responded, oldest first. A failed write stays here, which prevents any further response. */
    private final Queue<Write> running = new ArrayDeque<>();

    private long started;
    private boolean requested;

    /** The status with which to close the stream once no write is running. Null while more writes may follow. */
    private @Nullable Status ending;

    /**
     * @param unary the method for each request, whose handler must not throw
     * @param pipelined whether several writes may run at a time
     */
    CallStream(
            ServerCall<InputStream, InputStream> stream,
            Metadata headers,
            ServerMethodDefinition<InputStream, InputStream> unary,
            boolean pipelined,
            ServerStreamTracer.Factory counts,
            Consumer<CallStream> whenEnded) {
        this.stream = stream;
        this.headers = headers;
        this.unary = unary;
        this.pipelined = pipelined;
        this.counts = counts;
        this.whenEnded = whenEnded;
        GrpcConnection connection = stream.getAttributes().get(GrpcConnection.KEY);
        this.transport = connection == null ? null : connection.inbound().opening();
        this.attributes =
                stream.getAttributes().toBuilder().discard(GrpcConnection.KEY).build();
    }

    void start() {
        stream.sendHeaders(marked(new Metadata()));
        proceed();
    }

    private Metadata marked(Metadata metadata) {
        if (pipelined) {
            metadata.put(PIPELINE, "true");
        }
        return metadata;
    }

    /** Lets the running writes finish, and starts no other. */
    void stop() {
        endWith(ApiError.STOPPED.status());
    }

    private void endWith(Status status) {
        synchronized (this) {
            ending = ending == null ? status : ending;
        }
        proceed();
    }

    private void abort(Throwable failure) {
        stream.close(Status.INTERNAL.withCause(failure), new Metadata());
    }

    @Override
    public void onMessage(InputStream request) {
        Write write;
        long before;
        synchronized (this) {
            if (ending != null) {
                return;
            }
            write = new Write(transport == null ? () -> {} : transport.retainCharge());
            requested = false;
            running.add(write);
            before = started++;
        }
        write.listener = unary.getServerCallHandler()
                .startCall(write, RequestIds.after(headers, before, pipelined && before > 0));
        write.listener.onMessage(request);
        write.listener.onHalfClose();
        if (pipelined) {
            proceed();
        }
    }

    @Override
    public void onHalfClose() {
        endWith(Status.OK);
    }

    @Override
    public void onReady() {
        proceed();
    }

    @Override
    public void onComplete() {
        cancelWrites();
    }

    @Override
    public void onCancel() {
        cancelWrites();
    }

    private void cancelWrites() {
        whenEnded.accept(this);
        List<Write> writes;
        synchronized (this) {
            writes = List.copyOf(running);
        }
        for (Write write : writes) {
            if (write.end(Status.CANCELLED)) {
                write.listener.onCancel();
            }
        }
    }

    /**
     * Reads the next request if another write may run, or closes the stream after its last write. A request is read only while
     * the client consumes responses, so that responses cannot pile up.
     */
    private void proceed() {
        boolean ready = stream.isReady();
        synchronized (this) {
            Status last = ending;
            if (last != null && running.isEmpty()) {
                output.executeLater(() -> stream.close(last, new Metadata()));
            } else if (last == null
                    && ready
                    && !requested
                    && running.size() < (pipelined ? RequestId.IN_FLIGHT_MAX : 1)) {
                requested = true;
                output.executeLater(() -> stream.request(1));
            }
        }
        output.drain();
    }

    /** Sends the responses of the oldest writes that have ended. */
    private void respond() {
        synchronized (this) {
            while (!running.isEmpty() && running.element().response != null) {
                Write oldest = running.element();
                output.executeLater(oldest.response);
                oldest.response = null;
                if (!oldest.failed) {
                    running.remove();
                }
            }
        }
        output.drain();
        // The response must be sent first, since gRPC resets the stream if the next request is too long to read.
        EventLoops.afterReading(this::proceed);
    }

    private final class Write extends ServerCall<InputStream, InputStream> {
        private final ServerStreamTracer count =
                counts.newServerStreamTracer(unary.getMethodDescriptor().getFullMethodName(), headers);
        private final Runnable releaseCharge;
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile Listener<InputStream> listener = new Listener<>() {};
        private volatile Runnable sendMessage = () -> {};

        /** Sends the result of this write. It is null until the write has ended, and again once it was sent. */
        private @Nullable Runnable response;

        private boolean failed;

        Write(Runnable releaseCharge) {
            this.releaseCharge = releaseCharge;
        }

        private boolean end(Status status) {
            boolean first = ended.compareAndSet(false, true);
            if (first) {
                count.streamClosed(status);
                releaseCharge.run();
            }
            return first;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!end(status)) {
                return;
            }
            listener.onComplete();
            synchronized (CallStream.this) {
                failed = !status.isOk();
                ending = failed ? status : ending;
                response = failed ? () -> stream.close(status, marked(trailers)) : sendMessage;
            }
            respond();
        }

        /** Keeps the response until the earlier writes have responded. Only the small responses of appends wait. */
        @Override
        public void sendMessage(InputStream encoded) {
            if (pipelined) {
                sendMessage = () -> stream.sendMessage(encoded);
            } else {
                stream.sendMessage(encoded);
            }
        }

        /** Does nothing, because the stream delivers the request unconditionally. */
        @Override
        public void request(int messages) {}

        /** Does nothing, because the stream has already sent its headers. */
        @Override
        public void sendHeaders(Metadata none) {}

        @Override
        public boolean isCancelled() {
            return stream.isCancelled();
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return unary.getMethodDescriptor();
        }
    }
}
