package io.cairn.server.port;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.Spools;
import io.cairn.server.rpc.SpooledStream;
import io.grpc.Drainable;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A call whose responses count against the memory budget until they are written to the socket. A response that is
 * large, or for which there is no memory, is sent from a {@link Spool}. Thread-safe, since the transport may reject a
 * call while its handler responds.
 */
final class MeteredCall extends SimpleForwardingServerCall<InputStream, InputStream> {
    /**
     * The status that replaces "too many requests" on a call stream. That error would imply that the running write was
     * not applied, although its outcome is still unknown.
     */
    private static final Status TOO_MANY_WRITES =
            Status.UNAVAILABLE.withDescription("cairn: too many writes are waiting on this stream");

    private final Spools spools;
    private final @Nullable OutboundFrames outbound;
    private final int streamId;
    private final CompletableFuture<Void> handled = new CompletableFuture<>();
    private final AtomicInteger spooled = new AtomicInteger();
    private final Runnable resume = this::resume;
    private volatile @Nullable Listener<InputStream> handler;
    private final List<SpooledStream> sentInProcess = new ArrayList<>(0);
    private boolean closed;

    /** @param connection the call's connection; null for a call from this process */
    MeteredCall(ServerCall<InputStream, InputStream> call, Spools spools, @Nullable GrpcConnection connection) {
        super(call);
        this.spools = spools;
        if (connection == null) {
            outbound = null;
            streamId = 0;
        } else {
            InboundStream stream = connection.inbound().opening();
            stream.bind(call.getMethodDescriptor().getType().clientSendsOneMessage(), this::reject);
            outbound = connection.outbound();
            streamId = stream.id();
        }
    }

    /**
     * Registers the listener to notify when the call is ready again. gRPC itself signals readiness only for the bytes
     * that it holds.
     */
    void notifyWhenReady(Listener<InputStream> listener) {
        if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
            handler = listener;
        }
    }

    /** Returns a future that completes when the handler has closed the call, and so no longer holds the request. */
    CompletableFuture<Void> handled() {
        return handled;
    }

    @Override
    public boolean isReady() {
        return super.isReady()
                && takesAnotherSpool()
                && (outbound == null || outbound.accepts(isKeepAlive() || isCallStream(), resume));
    }

    /** A subscriber's next page is read while the last one is sent, unless other clients may need that memory. */
    private boolean takesAnotherSpool() {
        int unsent = spooled.get();
        return unsent == 0 || (unsent == 1 && isSubscription() && spools.isHalfFree());
    }

    private boolean isSubscription() {
        return getMethodDescriptor()
                .getFullMethodName()
                .equals(LogGrpc.getFollowMethod().getFullMethodName());
    }

    private boolean isKeepAlive() {
        return LeaseGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName());
    }

    private boolean isCallStream() {
        String name = getMethodDescriptor().getFullMethodName();
        return CallStreamHandlers.isCallStream(name)
                && !name.equals(LogGrpc.getReadStreamMethod().getFullMethodName());
    }

    private void resume() {
        Listener<InputStream> listener = handler;
        if (listener != null && !isCancelled() && isReady()) {
            listener.onReady();
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(InputStream message) {
        try {
            if (closed || isCancelled()) {
                message.close();
            } else if (outbound == null) {
                sendInProcess(message);
            } else {
                send(outbound, message);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send(OutboundFrames frames, InputStream message) throws IOException {
        if (frames.tryCharge(message.available())) {
            super.sendMessage(message);
            return;
        }
        Spool.Reader reader = spool(message).detach();
        spooled.incrementAndGet();
        super.sendMessage(new ByteArrayInputStream(frames.placeholder(streamId, reader, () -> {
            spooled.decrementAndGet();
            resume();
        })));
    }

    private void sendInProcess(InputStream message) throws IOException {
        if (!(message instanceof SpooledStream) && message.available() <= RequestAdmission.SMALL_BYTES) {
            super.sendMessage(message);
            return;
        }
        SpooledStream stream = spool(message);
        sentInProcess.removeIf(SpooledStream::isClosed);
        sentInProcess.add(stream);
        super.sendMessage(stream);
    }

    /**
     * Closes the spooled messages, because the in-process transport drops the messages of a cancelled call without
     * closing them.
     */
    synchronized void cancelled() {
        sentInProcess.forEach(SpooledStream::close);
    }

    private SpooledStream spool(InputStream message) throws IOException {
        if (message instanceof SpooledStream already) {
            return already;
        }
        try (message;
                Spool spool = spools.create()) {
            if (message instanceof Drainable drainable) {
                drainable.drainTo(spool);
            } else {
                message.transferTo(spool);
            }
            return SpooledStream.of(spool);
        }
    }

    private void reject() {
        close(isCallStream() ? TOO_MANY_WRITES : ApiError.TOO_MANY_REQUESTS.status(), new Metadata());
    }

    @Override
    public void close(Status status, Metadata trailers) {
        handled.complete(null);
        synchronized (this) {
            if (!closed) {
                closed = true;
                // A cancelled call may have sent no response. gRPC reports an error if a unary call closes with OK but
                // has no response.
                super.close(status.isOk() && isCancelled() ? Status.CANCELLED : status, trailers);
            }
        }
    }
}
