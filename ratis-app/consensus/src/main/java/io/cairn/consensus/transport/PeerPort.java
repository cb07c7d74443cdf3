package io.cairn.consensus.transport;

import io.cairn.tls.endpoint.Handshakes;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The server side of the peer protocol. One thread serves all connections. */
public final class PeerPort implements AutoCloseable {
    private static final RpcMethod[] METHODS = RpcMethod.values();

    /** How long closing waits for the connections and for the thread, in case a handler hangs. */
    private static final long CLOSE_SECONDS = 5;

    /** Handles the requests of one connection, on the port's thread. */
    @FunctionalInterface
    public interface Responder {
        /** Handles one request. The remote caller receives the message of any failure. */
        CompletableFuture<byte[]> respond(RpcMethod method, byte[] request) throws IOException;

        default void disconnected() {}
    }

    private final EventLoop loop = Sockets.loop("peer-port");
    private final ChannelGroup channels = new DefaultChannelGroup(loop, true);
    private final Handshakes handshakes = new Handshakes("peer");
    private final @Nullable TlsEndpoint tls;
    private final Channel listener;

    /**
     * Starts listening.
     *
     * @param tls null for plaintext
     * @param responders called once per connection
     * @throws IOException if the address cannot be bound
     */
    public PeerPort(InetSocketAddress address, @Nullable TlsEndpoint tls, Supplier<Responder> responders)
            throws IOException {
        this.tls = tls;
        ChannelFuture bound = Sockets.server(loop)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) throws SSLException {
                        serve(connection, responders.get());
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        listener = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(
                    "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        }
        channels.add(listener);
    }

    private void serve(Channel connection, Responder responder) throws SSLException {
        channels.add(connection);
        if (tls != null) {
            SslHandler handler = tls.serverHandler(connection.alloc());
            handshakes.began(connection);
            handler.handshakeFuture().addListener(done -> handshakes.ended(connection));
            tls.secure(connection, handler);
        }
        FrameCodec.addTo(connection.pipeline());
        connection.pipeline().addLast(new Requests(responder));
    }

    /** Returns the bound port, even if port 0 was requested. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Closes the port and all its connections. Blocks. */
    @Override
    public void close() {
        // An event loop that is shut down in the middle of a task terminates without closing its channels.
        channels.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }

    private final class Requests extends SimpleChannelInboundHandler<Frame> {
        private final Responder responder;
        private final AtomicInteger inFlight = new AtomicInteger();

        Requests(Responder responder) {
            this.responder = responder;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Frame request) {
            Channel connection = ctx.channel();
            if (!connection.isWritable() || inFlight.incrementAndGet() > TransportLimits.IN_FLIGHT_MAX) {
                ctx.close();
                return;
            }
            int id = request.id();
            respond(request).whenComplete((body, failure) -> {
                inFlight.decrementAndGet();
                if (id != Frame.ONE_WAY && connection.isActive()) {
                    FrameWriter.send(
                            connection,
                            failure == null ? new Frame(Frame.RESPONSE, id, body) : Frame.failure(id, failure));
                }
            });
        }

        private CompletableFuture<byte[]> respond(Frame request) {
            if (request.type() < 0 || request.type() >= METHODS.length) {
                return CompletableFuture.failedFuture(new IOException("unknown method " + request.type()));
            }
            try {
                return responder.respond(METHODS[request.type()], request.body());
            } catch (IOException | RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            responder.disconnected();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof DecoderException) {
                handshakes.rejected(ctx.channel(), Objects.requireNonNullElse(cause.getCause(), cause));
            }
            ctx.close();
        }
    }
}
