package io.cairn.server.port.http;

import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.budget.PortBudgets;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP/1 server. It listens on the metrics port, and also serves the HTTP/1 connections that the client port hands
 * over.
 */
final class HttpServer {
    /**
     * The maximum total size of a request's headers. It is large because tokens may be long. The client port has the
     * same limit for gRPC.
     */
    private static final int HEADERS_MAX_BYTES = 64 << 10;

    /** How long remaining connections get to close after the deadline. */
    private static final long CLOSE_SECONDS = 1;

    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /**
     * The server's event loop. It never blocks, so one thread is enough. It is separate from gRPC's loops, so that
     * health checks do not depend on them.
     */
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("cairn-http-io", true), NioIoHandler.newFactory());

    private final List<Channel> ports = new CopyOnWriteArrayList<>();
    private final ServerBootstrap bootstrap;

    /**
     * @param handler the handler for requests on this port
     * @param budgets the budgets of this port
     * @param bodyBytesMax the longest request body on this port
     */
    HttpServer(HttpHandler handler, PortBudgets budgets, int bodyBytesMax) {
        bootstrap = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        budgets.admit(connection, false);
                        serve(connection.pipeline(), handler, bodyBytesMax);
                    }
                });
    }

    /** Starts listening on an address. May be called for several addresses. */
    void listen(InetSocketAddress address) throws IOException {
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        }
        ports.add(bound.channel());
    }

    /**
     * Serves a connection that is already charged to its port's budgets. Call this method on the connection's event
     * loop, before any of the connection's data is consumed.
     */
    void serve(ChannelPipeline connection, HttpHandler handler, int bodyBytesMax) {
        Channel channel = connection.channel();
        connections.add(channel);
        ConnectionMemory memory = ConnectionMemory.of(channel);
        HttpConnection requests = new HttpConnection(handler, memory, bodyBytesMax);
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxHeaderSize(HEADERS_MAX_BYTES)
                .setHeadersFactory(new BoundedHeaders())
                .setTrailersFactory(new BoundedHeaders());
        connection
                .addLast(new WriteTimeout(memory))
                .addLast(requests.meter())
                .addLast(new HttpServerCodec(limits))
                .addLast(new HttpServerKeepAliveHandler())
                .addLast(new HttpServerExpectContinueHandler())
                .addLast(new ChunkedWriteHandler())
                .addLast(requests);
    }

    /** Returns the bound address, with the actual port if 0 was requested. */
    InetSocketAddress address() {
        return (InetSocketAddress) ports.get(0).localAddress();
    }

    /** Stops accepting requests, waits for in-flight responses until the deadline, then aborts the rest. */
    void close(Duration deadline) {
        ports.forEach(port -> port.close().awaitUninterruptibly());
        connections.forEach(connection -> connection.pipeline().fireUserEventTriggered(HttpConnection.Stop.STOP));
        connections.newCloseFuture().awaitUninterruptibly(deadline.toMillis());
        connections.close().awaitUninterruptibly(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
        loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
