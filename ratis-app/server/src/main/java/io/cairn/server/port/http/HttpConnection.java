package io.cairn.server.port.http;

import io.cairn.common.WarningThrottle;
import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.port.http.Exchange.Request;
import io.cairn.store.model.Tenant;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one connection's requests sequentially. Event loop only. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    /** Maximum pipelined requests. Few clients pipeline, and each request may have a body. */
    private static final int AHEAD_MAX = 128;

    /**
     * The interval of the check for idle connections. A connection with no pending response is closed if no request has
     * begun or ended during an interval. Go's clients drop idle connections after 90 s, and they must do so before the
     * server does, or they might send a request on a closing connection.
     */
    static final long REQUEST_SECONDS = 120;

    /** The heap size of a request's objects, and of the call that the JSON API makes for it. */
    private static final long CALL_BYTES = 8 << 10;

    /**
     * The factor by which the size of a request's head (its request line and headers) is multiplied when it is charged.
     * The heap holds both the parsed strings and the decoder's line buffer, which doubles as it grows.
     */
    private static final int HEAD_COPIES = 3;

    private static final String MALFORMED_URL = "{\"code\":3,\"message\":\"cairn: the URL is malformed;"
            + " percent-encode its special characters, for example % as %25\"}";

    private static final int SLICE_BYTES = 2 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final WarningThrottle THROTTLE = new WarningThrottle();

    /** Pipeline event: accept no more requests, and close once the current one has its response. */
    enum Stop {
        STOP
    }

    /** A complete request and its charges. */
    private record Received(Request request, RequestBody body, long callBytes) {}

    private final HttpHandler handler;
    private final ConnectionMemory memory;
    private final int bodyBytesMax;
    private final Deque<Received> ahead = new ArrayDeque<>();
    private @Nullable HttpRequest head;
    private Tenant tenant = Tenant.ANONYMOUS;
    private @Nullable RequestBody body;
    private @Nullable Received active;
    private @Nullable Exchange current;
    private boolean stopping;
    private boolean used;
    private @Nullable Future<?> idleCheck;

    /** Bytes read since the last request ended, except for a body that the request budget has admitted. */
    private long headBytes;

    /**
     * The size of the longest request head that has been charged so far. The decoder keeps buffers for the longest head
     * that it has seen.
     */
    private long headBytesCharged;

    HttpConnection(HttpHandler handler, ConnectionMemory memory, int bodyBytesMax) {
        this.handler = handler;
        this.memory = memory;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Returns a handler that charges the connection for incomplete requests. It must precede the decoder. */
    ChannelHandler meter() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object read) {
                ByteBuf bytes = (ByteBuf) read;
                // Pass on small copied slices, so that the decoder retains little memory and the end of a request is
                // known precisely enough.
                while (bytes.isReadable() && !stopping) {
                    int length = Math.min(bytes.readableBytes(), SLICE_BYTES);
                    headBytes += length;
                    ctx.fireChannelRead(Unpooled.buffer(length).writeBytes(bytes, length));
                    chargeHead();
                }
                bytes.release();
            }
        };
    }

    private void chargeHead() {
        if (headBytes > headBytesCharged) {
            memory.grow(HEAD_COPIES * (headBytes - headBytesCharged));
            headBytesCharged = headBytes;
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (stopping) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            rejectMalformed(ctx, part.decoderResult().cause());
            return;
        }
        if (part instanceof HttpRequest begun) {
            chargeHead();
            head = begun;
            used = true;
            tenant = handler.tenant(begun.headers());
            int bytesMax =
                    tenant.equals(Tenant.ANONYMOUS) ? Math.min(bodyBytesMax, RequestBody.SMALL_BYTES) : bodyBytesMax;
            body = new RequestBody(ctx.channel(), memory, bytesMax, HttpUtil.getContentLength(begun, -1L));
        }
        if (part instanceof HttpContent content && head != null && body != null) {
            body.append(content.content());
            headBytes = body.uncoveredBytes();
            if (part instanceof LastHttpContent) {
                received(ctx, head, body);
            }
        }
    }

    private void received(ChannelHandlerContext ctx, HttpRequest request, RequestBody content) {
        QueryStringDecoder uri;
        try {
            uri = new QueryStringDecoder(URI.create(request.uri()));
            uri.parameters();
        } catch (IllegalArgumentException malformed) {
            LOG.debug("malformed URL from {}", ctx.channel().remoteAddress(), malformed);
            reject(ctx, HttpResponseStatus.BAD_REQUEST, MALFORMED_URL);
            return;
        }
        long callBytes = CALL_BYTES
                + (long) RequestBody.COPIES * content.uncoveredBytes()
                + (current == null ? 0 : HEAD_COPIES * headBytesCharged);
        if (!admit(callBytes)) {
            reject(ctx, HttpResponseStatus.SERVICE_UNAVAILABLE, "");
            return;
        }
        ahead.add(new Received(
                new Request(
                        request.protocolVersion(),
                        request.method().name(),
                        uri.path(),
                        uri.parameters(),
                        request.headers(),
                        content.take(),
                        content.isTooLarge(),
                        tenant),
                content,
                callBytes));
        head = null;
        body = null;
        headBytes = 0;
        if (ahead.size() > AHEAD_MAX) {
            ctx.close();
        } else if (current == null) {
            next(ctx);
        }
    }

    private boolean admit(long callBytes) {
        if (!memory.beginCall(callBytes)) {
            return false;
        }
        boolean admitted = memory.admitCallOf(tenant);
        if (!admitted) {
            memory.endCall(callBytes);
        }
        return admitted;
    }

    private void next(ChannelHandlerContext ctx) {
        active = ahead.poll();
        if (active != null) {
            current = new Exchange(ctx, active.request(), memory.spools(), () -> completed(ctx));
            handler.handle(current);
        }
    }

    private void completed(ChannelHandlerContext ctx) {
        if (active != null) {
            release(active);
        }
        active = null;
        current = null;
        used = true;
        if (stopping) {
            ctx.close();
        } else if (ctx.channel().isActive()) {
            next(ctx);
        }
    }

    private void release(Received request) {
        request.body().release();
        memory.endCall(request.callBytes());
    }

    private void rejectMalformed(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("malformed request from {}", ctx.channel().remoteAddress(), cause);
        reject(ctx, status(cause), "");
    }

    /** Rejects the request and closes the connection: any further input is unreadable or unwanted. */
    private void reject(ChannelHandlerContext ctx, HttpResponseStatus status, String json) {
        stopping = true;
        discardQueued();
        if (current == null) {
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(json, StandardCharsets.UTF_8));
            response.headers()
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
            if (!json.isEmpty()) {
                response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
            }
            ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Discards queued and partial requests without responding. */
    private void discardQueued() {
        ahead.forEach(this::release);
        ahead.clear();
        if (body != null) {
            body.release();
            body = null;
        }
    }

    private static HttpResponseStatus status(Throwable cause) {
        if (cause instanceof TooLongHttpHeaderException) {
            return HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
        }
        return cause instanceof TooLongHttpLineException
                ? HttpResponseStatus.REQUEST_URI_TOO_LONG
                : HttpResponseStatus.BAD_REQUEST;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == Stop.STOP) {
            stopping = true;
            if (current == null) {
                ctx.close();
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        idleCheck = ctx.executor()
                .scheduleWithFixedDelay(() -> closeUnlessUsed(ctx), REQUEST_SECONDS, REQUEST_SECONDS, TimeUnit.SECONDS);
    }

    private void closeUnlessUsed(ChannelHandlerContext ctx) {
        if (current == null && !used) {
            ctx.close();
        }
        used = false;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (idleCheck != null) {
            idleCheck.cancel(false);
        }
        stopping = true;
        discardQueued();
        Exchange left = current;
        if (left != null) {
            current = null;
            left.disconnected();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("connection of {} broken", ctx.channel().remoteAddress(), cause);
        } else {
            THROTTLE.log(LOG::warn, "the connection of " + ctx.channel().remoteAddress() + " failed: " + cause);
        }
        ctx.close();
    }
}
