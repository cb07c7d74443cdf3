package io.cairn.server.port;

import io.cairn.server.budget.Account;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queues the requests of one connection, in order, until the request budget admits them. While requests are waiting,
 * HTTP/2 flow control applies backpressure to the client. The window of new streams is reduced, and is widened for each
 * request that is admitted. Event loop only.
 */
final class RequestAdmission {
    /**
     * How many bytes of a request a client may send before the request is admitted. A larger request takes an extra
     * round trip.
     */
    static final int WINDOW_BYTES = 256 << 10;

    /**
     * The flow-control window of a stream while requests are waiting. A message that fits in this window never waits,
     * because the fixed charge for its call already covers it.
     */
    static final int SMALL_BYTES = 1 << 10;

    /**
     * The number of bytes that a connection may have in flight. This much data can still arrive after the windows of
     * its streams were reduced.
     */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

    /**
     * How often to check whether the full window can be restored. Restoring it as soon as no request waits could resize
     * the window after every request.
     */
    private static final long RESTORE_POLL_SECONDS = 1;

    private final Http2ConnectionHandler http2;
    private final Account requests;

    /**
     * The streams whose next message waits for the request budget. The connection's number of streams bounds this set.
     */
    private final Set<InboundStream> waiting = new LinkedHashSet<>();

    private @Nullable ChannelHandlerContext ctx;
    private boolean claiming;
    private boolean throttled;
    private boolean resumeScheduled;

    RequestAdmission(Http2ConnectionHandler http2, Account requests) {
        this.http2 = http2;
        this.requests = requests;
    }

    /** Sets up the connection's flow-control windows. Call it when the client has sent its settings. */
    void start(ChannelHandlerContext connection) {
        if (ctx == null) {
            ctx = connection;
            widen(http2.connection().connectionStream(), CONNECTION_WINDOW_BYTES - WINDOW_BYTES);
            if (requests.budget().isContended()) {
                throttle();
            }
        }
    }

    /**
     * Reserves memory for the stream's next message in the request budget. If this method returns false, the message
     * waits, and {@link InboundStream#admitted} is called later.
     */
    boolean tryAdmit(InboundStream stream) {
        if (waiting.isEmpty() && tryAcquire(stream.messageBytes())) {
            return true;
        }
        waiting.add(stream);
        throttle();
        resumeSoon();
        return false;
    }

    void forget(InboundStream stream) {
        if (waiting.remove(stream)) {
            resumeSoon();
        }
    }

    void release(long bytes) {
        requests.release(bytes);
        resumeSoon();
    }

    private boolean tryAcquire(long bytes) {
        return isWithinShare(bytes) && requests.tryAcquire(bytes);
    }

    /**
     * Returns whether the request fits in this connection's share. A connection gets half of the budget, so that it
     * cannot block the other connections, even temporarily. Its first request always fits.
     */
    private boolean isWithinShare(long bytes) {
        long held = requests.held();
        return held == 0 || held + bytes <= requests.budget().limit() / 2;
    }

    /** Runs the task outside of gRPC's callbacks, and sends the window updates that it causes. */
    void later(Runnable task) {
        context().executor().execute(() -> {
            task.run();
            context().channel().flush();
        });
    }

    /**
     * Schedules the admission of waiting requests. It is deferred because the caller may be deep inside gRPC or Netty's
     * flow controller.
     */
    private void resumeSoon() {
        if (!resumeScheduled && !waiting.isEmpty()) {
            resumeScheduled = true;
            later(this::resume);
        }
    }

    private void resume() {
        resumeScheduled = false;
        while (!claiming && !waiting.isEmpty()) {
            InboundStream first = waiting.iterator().next();
            long bytes = first.messageBytes();
            if (tryAcquire(bytes)) {
                waiting.remove(first);
                first.admitted();
            } else if (isWithinShare(bytes)) {
                claiming = true;
                requests.acquire(bytes, () -> later(() -> granted(first, bytes)));
            } else {
                break;
            }
        }
    }

    private void granted(InboundStream stream, long bytes) {
        claiming = false;
        if (waiting.remove(stream)) {
            stream.admitted();
        } else {
            requests.release(bytes);
        }
        resume();
    }

    /** Changes how much the client may send on the stream without waiting for gRPC to read it. */
    void widen(Http2Stream stream, int bytes) {
        try {
            http2.decoder().flowController().incrementWindowSize(stream, bytes);
        } catch (Http2Exception e) {
            http2.onError(context(), false, e);
        }
    }

    /**
     * Triggers window updates on all streams. Reducing the initial window can leave an idle stream without any window,
     * and Netty only sends updates when data is read.
     */
    void windowChanged() throws Http2Exception {
        http2.connection().forEachActiveStream(stream -> {
            widen(stream, 0);
            return true;
        });
    }

    private void throttle() {
        if (!throttled) {
            throttled = true;
            announceWindow(SMALL_BYTES);
            restoreLater();
        }
    }

    private void restoreLater() {
        context().executor().schedule(this::restore, RESTORE_POLL_SECONDS, TimeUnit.SECONDS);
    }

    private void restore() {
        if (!context().channel().isActive()) {
            return;
        }
        if (waiting.isEmpty() && !requests.budget().isContended()) {
            throttled = false;
            announceWindow(WINDOW_BYTES);
            context().channel().flush();
        } else {
            restoreLater();
        }
    }

    private void announceWindow(int bytes) {
        Http2Settings settings = new Http2Settings().initialWindowSize(bytes);
        http2.encoder().writeSettings(context(), settings, context().newPromise());
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(ctx, "HTTP/2 begins with settings");
    }
}
