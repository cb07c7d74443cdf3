package io.cairn.server.port;

import io.cairn.tls.endpoint.CommonName;
import io.cairn.tls.endpoint.Handshakes;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.grpc.Attributes;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** The initial handler of a TLS connection; replaces itself with the next handler once the handshake succeeds. */
final class Handshake extends ChannelInboundHandlerAdapter {
    private final TlsEndpoint tls;
    private final Handshakes handshakes;
    private final Function<Attributes, ChannelHandler> next;

    /** @param next a function that creates the next handler from the client's attributes */
    Handshake(TlsEndpoint tls, Handshakes handshakes, Function<Attributes, ChannelHandler> next) {
        this.tls = tls;
        this.handshakes = handshakes;
        this.next = next;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws SSLException {
        handshakes.began(ctx.channel());
        ctx.pipeline().addBefore(ctx.name(), null, tls.serverHandler(ctx.alloc()));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        handshakes.ended(ctx.channel());
    }

    /**
     * Handles the result of the handshake. Drops other events, to defer the negotiation that gRPC starts on connect.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent done)) {
            return;
        }
        if (done.isSuccess()) {
            SSLEngine engine = ctx.pipeline().get(SslHandler.class).engine();
            ctx.pipeline().replace(this, null, next.apply(client(engine.getSession())));
            tls.connected(ctx.channel(), engine);
        } else {
            handshakes.rejected(ctx.channel(), done.cause());
            ctx.close();
        }
    }

    /** Only closes the connection, because the handshake completion event has already reported the failure. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }

    private Attributes client(SSLSession session) {
        if (!tls.clientCertAuth()) {
            return Attributes.EMPTY;
        }
        String name = CommonName.of(session);
        return Attributes.newBuilder().set(ClientProtocols.COMMON_NAME, name).build();
    }
}
