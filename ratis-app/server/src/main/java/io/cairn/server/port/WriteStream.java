package io.cairn.server.port;

import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.RequestIds;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream of writes, as {@code session.proto} defines it. Each request becomes a unary call that passes all
 * interceptors, so it is authorized, counted and traced like a standalone call. It works on encoded messages.
 * Thread-safe, since a write may end on any thread.
 */
final class WriteStream extends ServerCall.Listener<InputStream> {

    private final ServerCall<InputStream, InputStream> stream;
    private final Metadata headers;
    private final ServerMethodDefinition<InputStream, InputStream> unary;
    private final ServerStreamTracer.Factory counts;
    private final Consumer<WriteStream> whenEnded;

    /**
     * The attributes of each write. They omit the connection, because its memory is charged once for the stream and not
     * again for each write.
     */
    private final Attributes attributes;

    private @Nullable Write running;
    private boolean requested;

    /** The status with which to close the stream once no write is running. Null while more writes may follow. */
    private @Nullable Status ending;

    /** @param unary the method for each request, whose handler must not throw */
    WriteStream(
            ServerCall<InputStream, InputStream> stream,
            Metadata headers,
            ServerMethodDefinition<InputStream, InputStream> unary,
            ServerStreamTracer.Factory counts,
            Consumer<WriteStream> whenEnded) {
        this.stream = stream;
        this.headers = headers;
        this.unary = unary;
        this.counts = counts;
        this.whenEnded = whenEnded;
        this.attributes =
                stream.getAttributes().toBuilder().discard(GrpcConnection.KEY).build();
    }

    void start() {
        stream.sendHeaders(new Metadata());
        proceed();
    }

    /** Lets the running write finish, and starts no other. */
    void stop() {
        endWith(EtcdError.STOPPED.status());
    }

    private void endWith(Status status) {
        synchronized (this) {
            ending = ending == null ? status : ending;
        }
        proceed();
    }

    @Override
    public void onMessage(InputStream request) {
        Write write;
        synchronized (this) {
            if (ending != null) {
                return;
            }
            write = new Write();
            requested = false;
            running = write;
        }
        write.listener = unary.getServerCallHandler().startCall(write, headers);
        write.listener.onMessage(chargeable(request));
        write.listener.onHalfClose();
    }

    /**
     * Keeps a large request charged to the memory budget while it runs. The transport releases its charge as soon as
     * the request is read, and {@link CallBudget} charges the bytes of a request only if its length is unknown. This
     * method therefore wraps the request in a stream that hides its length.
     */
    private static InputStream chargeable(InputStream request) {
        try {
            return request.available() <= RequestAdmission.SMALL_BYTES ? request : new FilterInputStream(request) {};
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
        whenEnded.accept(this);
    }

    @Override
    public void onCancel() {
        whenEnded.accept(this);
        Write write;
        synchronized (this) {
            write = running;
        }
        if (write != null && write.end(Status.CANCELLED)) {
            write.listener.onCancel();
        }
    }

    /**
     * Reads the next request or closes the stream, unless a write is running. The next request is read only while the
     * client consumes responses, so that responses cannot pile up.
     */
    private void proceed() {
        boolean ready = stream.isReady();
        Status last;
        synchronized (this) {
            last = ending;
            if (running != null || last == null && (requested || !ready)) {
                return;
            }
            requested = true;
        }
        if (last != null) {
            stream.close(last, new Metadata());
        } else {
            stream.request(1);
        }
    }

    /** One write. A failed write remains in {@code running}, which prevents any further write on the stream. */
    private final class Write extends ServerCall<InputStream, InputStream> {
        private final ServerStreamTracer count =
                counts.newServerStreamTracer(unary.getMethodDescriptor().getFullMethodName(), headers);
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile Listener<InputStream> listener = new Listener<>() {};

        private boolean end(Status status) {
            boolean first = ended.compareAndSet(false, true);
            if (first) {
                count.streamClosed(status);
            }
            return first;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!end(status)) {
                return;
            }
            listener.onComplete();
            if (!status.isOk()) {
                stream.close(status, trailers);
                return;
            }
            synchronized (WriteStream.this) {
                RequestIds.advance(headers);
                running = null;
            }
            // The response must be sent first, since gRPC resets the stream if the next request is too long to read.
            EventLoops.afterReading(WriteStream.this::proceed);
        }

        @Override
        public void sendMessage(InputStream response) {
            stream.sendMessage(response);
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
