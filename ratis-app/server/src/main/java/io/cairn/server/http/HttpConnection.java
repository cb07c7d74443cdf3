package io.cairn.server.http;

import io.cairn.server.http.Exchange.Request;
import io.cairn.server.log.LogThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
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
     * A connection with no pending response is closed when no request begins or ends within this time. Go's clients
     * drop idle connections after 90 s, and must do so first, or they might send a request on a closing connection.
     */
    static final long REQUEST_SECONDS = 120;

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final LogThrottle THROTTLE = new LogThrottle();

    /** Pipeline event: accept no more requests, and close once the current one is answered. */
    enum Stop {
        STOP
    }

    private final HttpHandler handler;
    private final BodyBudget bodies;
    private final Deque<Request> ahead = new ArrayDeque<>();
    private @Nullable HttpRequest head;
    private ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable Exchange current;
    private boolean stopping;
    private boolean used;
    private @Nullable Future<?> idleCheck;

    HttpConnection(HttpHandler handler, BodyBudget bodies) {
        this.handler = handler;
        this.bodies = bodies;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (stopping) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            refuseMalformed(ctx, part.decoderResult().cause());
            return;
        }
        if (part instanceof HttpRequest begun) {
            head = begun;
            used = true;
            body = new ByteArrayOutputStream();
        }
        if (part instanceof HttpContent content && !append(content.content())) {
            refuse(ctx, HttpResponseStatus.SERVICE_UNAVAILABLE);
            return;
        }
        if (part instanceof LastHttpContent && head != null) {
            received(ctx, head);
            head = null;
        }
    }

    /** Reads and discards excess bytes, so that the client can receive the error. False if the budget is exhausted. */
    private boolean append(ByteBuf content) {
        int length = Math.min(content.readableBytes(), Request.BODY_MAX_BYTES + 1 - body.size());
        if (!bodies.grow(body.size(), body.size() + length)) {
            return false;
        }
        try {
            content.readBytes(body, length);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return true;
    }

    private void received(ChannelHandlerContext ctx, HttpRequest request) {
        try {
            QueryStringDecoder uri = new QueryStringDecoder(URI.create(request.uri()));
            ahead.add(new Request(
                    request.protocolVersion(),
                    request.method().name(),
                    uri.path(),
                    uri.parameters(),
                    request.headers(),
                    body.toByteArray()));
            body = new ByteArrayOutputStream();
        } catch (IllegalArgumentException malformed) {
            refuseMalformed(ctx, malformed);
            return;
        }
        if (ahead.size() > AHEAD_MAX) {
            ctx.close();
        } else if (current == null) {
            next(ctx);
        }
    }

    private void next(ChannelHandlerContext ctx) {
        Request request = ahead.poll();
        if (request != null) {
            current = new Exchange(ctx, request, () -> answered(ctx));
            handler.handle(current);
        }
    }

    private void answered(ChannelHandlerContext ctx) {
        if (current != null) {
            bodies.release(current.request().body().length);
        }
        current = null;
        used = true;
        if (stopping) {
            ctx.close();
        } else if (ctx.channel().isActive()) {
            next(ctx);
        }
    }

    private void refuseMalformed(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("malformed request from {}", ctx.channel().remoteAddress(), cause);
        refuse(ctx, status(cause));
    }

    /** Rejects the request and closes the connection: any further input is unreadable or unwanted. */
    private void refuse(ChannelHandlerContext ctx, HttpResponseStatus status) {
        stopping = true;
        forgetWaiting();
        if (current == null) {
            FullHttpResponse answer = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.EMPTY_BUFFER);
            answer.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, 0);
            ctx.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Discards queued and partial requests without responding. */
    private void forgetWaiting() {
        ahead.forEach(request -> bodies.release(request.body().length));
        ahead.clear();
        bodies.release(body.size());
        body = new ByteArrayOutputStream();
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
        forgetWaiting();
        Exchange left = current;
        if (left != null) {
            current = null;
            bodies.release(left.request().body().length);
            left.gone();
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
