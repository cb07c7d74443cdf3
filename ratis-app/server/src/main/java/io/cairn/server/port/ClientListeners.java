package io.cairn.server.port;

import io.cairn.consensus.transport.EventLoops;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A gRPC server for each address that clients connect to. One server cannot listen on both ports and Unix sockets. */
final class ClientListeners {
    private static final long CLOSE_SECONDS = 1;

    /**
     * Serves connections round-robin, with one read of up to 64 KiB each. With Netty's default of 16 reads, a pass of
     * the event loop over 16 busy connections took a quarter of a second, and a request needs several passes.
     */
    private static final RecvByteBufAllocator READ_BUFFERS = new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1);

    private final List<Server> servers = new ArrayList<>();

    /** The event loops for Unix sockets. TCP ports use the peer's shared event loops. */
    private final List<EventLoopGroup> loops = new ArrayList<>();

    /** @param build a function that applies the common settings and builds the server */
    ClientListeners(
            EventLoops shared,
            List<SocketAddress> addresses,
            ServerCredentials ofPorts,
            ServerCredentials ofSockets,
            Function<NettyServerBuilder, Server> build) {
        GrpcLoggingFilter.install();
        for (SocketAddress address : addresses) {
            NettyServerBuilder builder = address instanceof UnixDomainSocketAddress
                    ? socket(address, ofSockets)
                    : NettyServerBuilder.forAddress(address, ofPorts)
                            .channelType(shared.listenerType())
                            .bossEventLoopGroup(shared.group())
                            .workerEventLoopGroup(shared.group());
            servers.add(build.apply(builder.withChildOption(ChannelOption.RECVBUF_ALLOCATOR, READ_BUFFERS)));
        }
    }

    private NettyServerBuilder socket(SocketAddress address, ServerCredentials protocols) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                new DefaultThreadFactory("cairn-unix-io", true), NioIoHandler.newFactory());
        loops.add(loop);
        return NettyServerBuilder.forAddress(address, protocols)
                .channelType(NioServerDomainSocketChannel.class)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                // gRPC sets this TCP-only option, and Netty would warn about it on every connection.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null);
    }

    List<Server> servers() {
        return servers;
    }

    /** Stops the threads, after the servers have terminated. */
    void close() {
        loops.forEach(loop ->
                loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly());
    }
}
